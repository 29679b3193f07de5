import { isMapping, rename } from '../mapping.ts';
import type { Mapping, ReportOldSyntax } from '../mapping.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { dropRemovedAdmissionPlugins } from '../versions/admission-plugins.ts';
import { convertKubelet } from './older-kubelet.ts';

/**
 * Converts fields from older releases of Cybozu's CKE (1.14 and later) to the current syntax, and returns a warning for each converted
 * field. As in Cybozu's CKE, null entries and empty optional strings count as absent. Does not modify `root`.
 */
export function convertOldSyntax(root: Mapping): { root: Mapping; warnings: Problem[] } {
  const copy = withoutNulls(root);
  const warnings: Problem[] = [];
  const report: ReportOldSyntax = (steps, value, replacement, advice = `write ${replacement}`) => {
    warnings.push(problemAt(steps, value, { code: 'older-form', want: replacement, hint: `older form: ${advice}` }));
  };
  dropEmptyStrings(copy);
  convertNodes(copy, report);
  convertConstraints(copy, report);
  convertBackup(copy, report);
  const options = copy['options'];
  if (isMapping(options)) {
    convertKubelet(options, report);
    dropRemovedAdmissionPlugins(options, report);
    dropEtcdDataBind(options, report);
  }
  return { root: copy, warnings };
}

function convertNodes(root: Mapping, report: ReportOldSyntax): void {
  const { nodes } = root;
  if (!Array.isArray(nodes)) return;
  nodes.forEach((node: unknown, index) => {
    if (!isMapping(node) || !('name' in node) || 'hostname' in node) return;
    report(['nodes', index, 'name'], node['name'], 'hostname');
    rename(node, 'name', 'hostname');
  });
}

const constraintNames = [
  'control-plane-count',
  'minimum-workers-rate',
  'maximum-unreachable-nodes-for-reboot',
  'maximum-repair-queue-entries',
  'wait-seconds-to-repair-rebooting',
];

function convertConstraints(root: Mapping, report: ReportOldSyntax): void {
  const { constraints } = root;
  if (!isMapping(constraints)) return;
  for (const name of constraintNames) {
    const replacement = name.replaceAll('-', '_');
    if (!(name in constraints) || replacement in constraints) continue;
    report(['constraints', name], constraints[name], replacement);
    rename(constraints, name, replacement);
  }
}

/**
 * In old releases of Cybozu's CKE, a CronJob wrote backups to a PersistentVolumeClaim. This function drops a disabled `etcd_backup`. It
 * keeps an enabled one, for which the schema then requires a target (`directory` or `s3`).
 */
function convertBackup(root: Mapping, report: ReportOldSyntax): void {
  const backup = root['etcd_backup'];
  if (!isMapping(backup) || !('enabled' in backup || 'pvc_name' in backup || 'rotate' in backup)) return;
  if (backup['enabled'] !== true) {
    report(['etcd_backup'], backup, 'nothing here', 'remove etcd_backup, because it is not enabled');
    delete root['etcd_backup'];
    return;
  }
  report(
    ['etcd_backup', 'enabled'],
    true,
    'nothing here',
    'remove this field; declaring etcd_backup is enough to enable backups',
  );
  delete backup['enabled'];
  if ('rotate' in backup && !('retention' in backup)) {
    report(['etcd_backup', 'rotate'], backup['rotate'], 'retention');
    rename(backup, 'rotate', 'retention');
  }
}

function withoutNulls(root: Mapping): Mapping {
  return Object.fromEntries(
    Object.entries(root).flatMap(([key, value]) => (value === null ? [] : [[key, withoutNestedNulls(value)] as const])),
  );
}

function withoutNestedNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutNestedNulls);
  return isMapping(value) ? withoutNulls(value) : value;
}

/**
 * Deletes optional fields whose value is "", because `ckecli cluster get` of Cybozu's original CKE prints unset strings that way. Keeps
 * the fields in which "" is a valid value, such as labels and environment variables.
 */
function dropEmptyStrings(root: Mapping): void {
  drop(root, ['dns_service']);
  for (const node of mappings(root['nodes'])) drop(node, ['hostname']);
  dropIfAllEmpty(root, 'sabakan', ['spare_node_taint_key']);
  const { options } = root;
  if (!isMapping(options)) return;
  for (const component of mappings(Object.values(options))) {
    drop(component, ['volume_name', 'audit_log_path', 'audit_log_policy', 'cri_endpoint']);
    for (const mount of mappings(component['extra_binds'])) drop(mount, ['propagation', 'selinux_label']);
  }
  if (isMapping(options['kubelet'])) dropIfAllEmpty(options['kubelet'], 'cni_conf_file', ['name', 'content']);
}

function drop(mapping: Mapping, names: string[]): void {
  for (const name of names) if (mapping[name] === '') delete mapping[name];
}

/** Removes a mapping whose `fields` are all empty strings. */
function dropIfAllEmpty(parent: Mapping, name: string, fields: string[]): void {
  const inner = parent[name];
  if (isMapping(inner) && fields.every((field) => inner[field] === '')) delete parent[name];
}

function mappings(value: unknown): Mapping[] {
  return Array.isArray(value) ? value.filter(isMapping) : [];
}

/**
 * Removes a bind mount of etcd's data directory from etcd's extra_binds. In Cybozu's original CKE, such a bind was the only way to give
 * the directory an SELinux label. This program always mounts and labels the directory.
 */
function dropEtcdDataBind(options: Mapping, report: ReportOldSyntax): void {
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
