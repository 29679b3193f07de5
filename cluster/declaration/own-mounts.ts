import type { Mapping, Report } from './mapping.ts';
import { isMapping } from './mapping.ts';

/**
 * Drops a bind of etcd's own data directory from its extra_binds. Under CKE such a bind was the only way to set an SELinux label; here the
 * directory is mounted and labelled anyway.
 */
export function dropLabelOfEtcdDirectory(options: Mapping, report: Report): void {
  const { etcd } = options;
  if (!isMapping(etcd) || !Array.isArray(etcd['extra_binds'])) return;
  const directory = `/var/lib/${typeof etcd['volume_name'] === 'string' ? etcd['volume_name'] : 'etcd-cke'}`;
  etcd['extra_binds'] = etcd['extra_binds'].filter((bind: unknown, index) => {
    if (!isMapping(bind) || bind['source'] !== directory || bind['destination'] !== '/var/lib/etcd') return true;
    if (!('selinux_label' in bind) || bind['read_only'] === true) return true;
    report(['options', 'etcd', 'extra_binds', index], bind, 'nothing: the directory of etcd is labelled without it');
    return false;
  });
}
