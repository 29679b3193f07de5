import type { Declaration } from './declaration.ts';
import { isMapping, ownEntry } from './mapping.ts';

export interface Changes {
  /** Lines such as `+ node worker-3` and `~ options.kube-scheduler.extra_args: ["--v=2"] → ["--v=4"]`. */
  lines: string[];
  /** Names of removed nodes. */
  removed: string[];
}

const MAX_VALUE_LENGTH = 60;

/** Compares two declarations field by field. Nodes and pools are matched by name. */
export function changesBetween(before: Declaration, after: Declaration): Changes {
  const [oldNodes, newNodes] = [byName(before.nodes), byName(after.nodes)];
  const removed = Object.keys(oldNodes).filter((name) => !Object.hasOwn(newNodes, name));
  const added = Object.keys(newNodes).filter((name) => !Object.hasOwn(oldNodes, name));
  const kept = Object.keys(newNodes).filter((name) => Object.hasOwn(oldNodes, name));
  const lines = [
    ...removed.map((name) => `- node ${name}`),
    ...added.map((name) => `+ node ${name}`),
    ...kept.flatMap((name) => differences(oldNodes[name], newNodes[name], `node ${name}`)),
    ...settingDifferences(before, after),
  ];
  return { lines, removed };
}

function byName(entries: readonly { name: string }[]): Record<string, unknown> {
  return Object.fromEntries(entries.map((entry) => [entry.name, entry]));
}

/** Lists the differences in all fields except `nodes`. */
export function settingDifferences(before: Declaration, after: Declaration): string[] {
  return differences(withoutNodes(before), withoutNodes(after), '');
}

/** Returns the declaration without `nodes` and `trust`. `trust` is the state of CA rotations, and is not part of cluster.yaml. */
function withoutNodes({ nodes: _nodes, trust: _trust, pools, ...rest }: Declaration): unknown {
  return { ...rest, pools: byName(pools) };
}

/** Lists the differences between two values, one line per field. */
export function differences(before: unknown, after: unknown, path: string): string[] {
  if (JSON.stringify(before) === JSON.stringify(after)) return [];
  if (!isMapping(before) || !isMapping(after)) return [`~ ${path}: ${formatValue(before)} → ${formatValue(after)}`];
  const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])];
  return keys.flatMap((key) =>
    differences(ownEntry(before, key), ownEntry(after, key), path === '' ? key : `${path}.${key}`),
  );
}

function formatValue(value: unknown): string {
  if (value === undefined) return 'nothing';
  const text = JSON.stringify(value);
  return text.length <= MAX_VALUE_LENGTH ? text : `${text.slice(0, MAX_VALUE_LENGTH - 1)}…`;
}
