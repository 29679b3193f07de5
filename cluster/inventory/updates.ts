import { shortList, shortValueText } from '../components/drift-text.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { settingDifferences } from '../declaration/differences.ts';

type Fields = Readonly<Record<string, string>>;

/** For each kind of node field that the inventory or its template can set, a function that reads those fields from a node. */
const fieldReadersByKind: Readonly<Record<string, (node: NodeDeclaration) => Fields>> = {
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
  /** The verb and the kind of field, such as `add label`. */
  action: string;
  key: string;
  /** The new value; empty for a removal. */
  value: string;
}

/**
 * Describes the differences between two declarations, in one sentence per changed setting or node. Only nodes that are in both
 * declarations are covered. Nodes with the same changes share a sentence. Changes of a node's role are not reported here.
 */
export function updatesBetween(before: Declaration, after: Declaration): string[] {
  const oldNodes = new Map(before.nodes.map((node) => [node.address, node]));
  const updated = after.nodes.flatMap((node) => {
    const old = oldNodes.get(node.address);
    const updates = old === undefined ? [] : updatesOf(old, node);
    return updates.length === 0 ? [] : [{ name: node.name, updates }];
  });
  const nodesByUpdates = Map.groupBy(updated, ({ updates }) =>
    updates.map(({ action, key }) => `${action} ${key}`).join(),
  );
  const sentences = [...nodesByUpdates.values()].map(
    (nodes) =>
      `update ${shortList(nodes.map(({ name }) => name))}: ${describeUpdates(nodes.flatMap(({ updates }) => updates))}`,
  );
  return [...sentences, ...settingDifferences(before, after)];
}

function updatesOf(before: NodeDeclaration, after: NodeDeclaration): Update[] {
  return Object.entries(fieldReadersByKind).flatMap(([kind, fieldsOf]) => {
    const [oldFields, newFields] = [fieldsOf(before), fieldsOf(after)];
    return [
      ...Object.entries(newFields)
        .filter(([key, value]) => oldFields[key] !== value)
        .map(([key, value]) => ({ action: `${Object.hasOwn(oldFields, key) ? 'change' : 'add'} ${kind}`, key, value })),
      ...Object.keys(oldFields)
        .filter((key) => !Object.hasOwn(newFields, key))
        .map((key) => ({ action: `remove ${kind}`, key, value: '' })),
    ];
  });
}

function describeUpdates(updates: readonly Update[]): string {
  return [...Map.groupBy(updates, ({ action }) => action)]
    .map(([action, group]) => {
      const keys = [...Map.groupBy(group, ({ key }) => key)].map(([key, keyUpdates]) => describeField(key, keyUpdates));
      return `${action}${keys.length === 1 ? '' : 's'} ${keys.join(', ')}`;
    })
    .join('; ');
}

/**
 * Formats a changed field as `key=value`. Returns only the key if the value is empty or differs between nodes, as a serial number does.
 */
function describeField(key: string, updates: readonly Update[]): string {
  const [value = '', ...otherValues] = new Set(updates.map((update) => update.value));
  return value === '' || otherValues.length > 0 ? key : `${key}=${shortValueText(value)}`;
}
