import { list, quoted } from '../components/drift-text.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { settingDifferences } from '../declaration/differences.ts';

type Fields = Readonly<Record<string, string>>;

/** The fields of a node that an inventory and its template set, by kind. */
const kinds: Readonly<Record<string, (node: NodeDeclaration) => Fields>> = {
  label: ({ labels }) => labels,
  annotation: ({ annotations }) => annotations,
  taint: ({ taints }) =>
    Object.fromEntries(taints.map(({ key, value, effect }) => [`${key}${value && `=${value}`}:${effect}`, ''])),
  setting: ({ user, pool = '', ssh: { port, host_key = '' } }) => ({
    user,
    pool,
    'ssh.port': String(port),
    'ssh.host_key': host_key,
  }),
};

interface Update {
  /** Such as `add label`. */
  deed: string;
  key: string;
  /** The new value; empty for a removal. */
  value: string;
}

/**
 * Describes how a change affects the settings and the nodes that stay, in one sentence per setting or node. Nodes with the same changes
 * share a sentence. Changes of role are not reported here.
 */
export function updatesBetween(before: Declaration, after: Declaration): string[] {
  const standing = new Map(before.nodes.map((node) => [node.address, node]));
  const updated = after.nodes.flatMap((node) => {
    const old = standing.get(node.address);
    const updates = old === undefined ? [] : updatesOf(old, node);
    return updates.length === 0 ? [] : [{ name: node.name, updates }];
  });
  const alike = Map.groupBy(updated, ({ updates }) => updates.map(({ deed, key }) => `${deed} ${key}`).join());
  const sentences = [...alike.values()].map(
    (nodes) => `update ${list(nodes.map(({ name }) => name))}: ${sayUpdates(nodes.flatMap(({ updates }) => updates))}`,
  );
  return [...sentences, ...settingDifferences(before, after)];
}

function updatesOf(before: NodeDeclaration, after: NodeDeclaration): Update[] {
  return Object.entries(kinds).flatMap(([kind, fieldsOf]) => {
    const [old, fresh] = [fieldsOf(before), fieldsOf(after)];
    return [
      ...Object.entries(fresh)
        .filter(([key, value]) => old[key] !== value)
        .map(([key, value]) => ({ deed: `${key in old ? 'change' : 'add'} ${kind}`, key, value })),
      ...Object.keys(old)
        .filter((key) => !(key in fresh))
        .map((key) => ({ deed: `remove ${kind}`, key, value: '' })),
    ];
  });
}

function sayUpdates(updates: readonly Update[]): string {
  return [...Map.groupBy(updates, ({ deed }) => deed)]
    .map(([deed, same]) => {
      const keys = [...Map.groupBy(same, ({ key }) => key)].map(([key, ones]) => sayField(key, ones));
      return `${deed}${keys.length === 1 ? '' : 's'} ${keys.join(', ')}`;
    })
    .join('; ');
}

/** Names a changed field with its value, unless each node has a value of its own, such as a serial number. */
function sayField(key: string, updates: readonly Update[]): string {
  const [value = '', ...others] = new Set(updates.map((update) => update.value));
  return value === '' || others.length > 0 ? key : `${key}=${quoted(value)}`;
}
