import { isMapping } from '../mapping.ts';
import type { Mapping } from '../mapping.ts';

/**
 * Deletes optional fields whose value is "", because `ckecli cluster get` of Cybozu's original CKE prints unset strings that way. Keeps
 * the fields in which "" is a valid value, such as labels and environment variables.
 */
export function dropEmptyStrings(root: Mapping): void {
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
