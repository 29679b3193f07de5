import type { Mapping, ReportOldSyntax } from '../mapping.ts';
import { isMapping } from '../mapping.ts';

/**
 * Removes a bind mount of etcd's data directory from etcd's extra_binds. In Cybozu's original CKE, such a bind was the only way to give
 * the directory an SELinux label. This program always mounts and labels the directory.
 */
export function dropEtcdDataBind(options: Mapping, report: ReportOldSyntax): void {
  const { etcd } = options;
  if (!isMapping(etcd) || !Array.isArray(etcd['extra_binds'])) return;
  const directory = `/var/lib/${typeof etcd['volume_name'] === 'string' ? etcd['volume_name'] : 'etcd-cke'}`;
  etcd['extra_binds'] = etcd['extra_binds'].filter((bind: unknown, index) => {
    if (!isMapping(bind) || bind['source'] !== directory || bind['destination'] !== '/var/lib/etcd') return true;
    if (!('selinux_label' in bind) || bind['read_only'] === true) return true;
    report(
      ['options', 'etcd', 'extra_binds', index],
      bind,
      'extra_binds without this entry: etcd’s data directory gets its SELinux label automatically',
    );
    return false;
  });
}
