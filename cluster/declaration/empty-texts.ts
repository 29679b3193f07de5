import { isMapping } from './mapping.ts';
import type { Mapping } from './mapping.ts';

/**
 * `ckecli cluster get` prints unset optional strings as "". Such strings count as absent, except in fields where "" is a valid value, such
 * as the values of labels and variables.
 */
export function dropEmptyTexts(root: Mapping): void {
  drop(root, ['dns_service']);
  for (const node of mappings(root['nodes'])) drop(node, ['hostname']);
  dropHollow(root, 'sabakan', ['spare_node_taint_key']);
  const { options } = root;
  if (!isMapping(options)) return;
  for (const component of mappings(Object.values(options))) {
    drop(component, ['volume_name', 'audit_log_path', 'audit_log_policy', 'cri_endpoint']);
    for (const mount of mappings(component['extra_binds'])) drop(mount, ['propagation', 'selinux_label']);
  }
  if (isMapping(options['kubelet'])) dropHollow(options['kubelet'], 'cni_conf_file', ['name', 'content']);
}

function drop(mapping: Mapping, names: string[]): void {
  for (const name of names) if (mapping[name] === '') delete mapping[name];
}

/** Removes a mapping whose `fields` are all empty texts. */
function dropHollow(around: Mapping, name: string, fields: string[]): void {
  const inner = around[name];
  if (isMapping(inner) && fields.every((field) => inner[field] === '')) delete around[name];
}

function mappings(value: unknown): Mapping[] {
  return Array.isArray(value) ? value.filter(isMapping) : [];
}
