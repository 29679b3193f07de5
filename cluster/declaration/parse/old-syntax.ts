import { dropEmptyStrings } from './empty-strings.ts';
import { isMapping, rename } from '../mapping.ts';
import type { Mapping, ReportOldSyntax } from '../mapping.ts';
import { convertKubelet } from './older-kubelet.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { dropRemovedAdmissionPlugins } from '../versions/admission-plugins.ts';
import { dropEtcdDataBind } from './etcd-data-bind.ts';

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
