import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { declarationSchema } from '../../cluster/declaration/schema/schema.ts';

type Schema = z.core.JSONSchema.JSONSchema;

const root = new URL('../../', import.meta.url).pathname;

/** The paths of all fields. Embedded Kubernetes documents and selectors are skipped, because they are passed to Kubernetes unchanged. */
function pathsIn({ properties = {}, items }: Schema, path = ''): string[] {
  if ('kind' in properties && 'apiVersion' in properties) return [];
  if ('matchLabels' in properties) return [];
  const inner = typeof items === 'object' && !Array.isArray(items) ? pathsIn(items, `${path}[]`) : [];
  const fields = Object.entries(properties).flatMap(([name, field]) => [
    `${path}.${name}`,
    ...pathsIn(field as Schema, `${path}.${name}`),
  ]);
  return [...fields, ...inner];
}

/** The source code that acts on a declaration. The schema, types and validation are excluded: they read fields without acting on them. */
const code = globSync('{cluster,activities,workflows,worker,client}/**/*.ts', { cwd: root })
  .filter((file) => !/\.test\.ts$|\/testing\/|^cluster\/declaration\//.test(file))
  .map((file) => readFileSync(`${root}${file}`, 'utf8').replaceAll(/\/\*[^]*?\*\/|\/\/ .*/g, ''))
  .join('\n');

const words = new Set(code.match(/[\w-]+/g));

/**
 * For each property, the objects that it is read from. For example, `webhook.url`, `webhooks.map(({ url }) => …)` and
 * `{ url }: Webhook` all read `url` from a webhook.
 */
const objectsByProperty = new Map<string, Set<string>>();
const noteRead = (name: string, owner: string) =>
  objectsByProperty.set(name, (objectsByProperty.get(name) ?? new Set()).add(owner.toLowerCase()));
for (const [, owner = '', name = ''] of code.matchAll(/([\w-]+)(?=['\]]*[?!]?\.(\w+))/g)) noteRead(name, owner);
const destructuringPattern = /(?:([\w.?]+)(?:\((?:async )?\(|: ))?\{([^{}]*)\}(?:(?::| =| of) ([\w.?<(' ]*))?/g;
for (const [, before = '', fields = '', after = ''] of code.matchAll(destructuringPattern))
  for (const field of fields.split(',')) {
    const [, name] = /^\s*(\w+)(?:: [a-z_]\w*)?(?: = .*)?\s*$/i.exec(field) ?? [];
    if (name !== undefined) noteRead(name, `${before} ${after}`);
  }

/**
 * Whether some code reads the field. Only fields of cluster.yaml have an underscore or a hyphen in their name, so any occurrence of such
 * a name counts as a read. Any other field, such as `url`, counts only if the code reads it from the field's parent object.
 */
function isRead(path: string): boolean {
  const [name = '', parent = 'declaration'] = path.replaceAll('[]', '').split('.').slice(1).toReversed();
  if (/[_-]/.test(name)) return words.has(name);
  const [owner = ''] = parent.split(/[_-]/).slice(-1);
  const singular = owner.replace(/(ies|s)$/, '');
  return [...(objectsByProperty.get(name) ?? [])].some((one) => one.includes(singular));
}

/** Fields whose only effect is to make validation stricter. */
const validationOnly = ['.apiVersion', '.images.require_digests'];

/**
 * Fields that are read, but that `isRead` misses. Either the code uses another name for their parent object, or `parseAcceptedDeclaration`
 * merges them into other fields.
 */
const readIndirectly = [
  '.addons',
  '.nodes[].hostname',
  '.pools[].labels',
  '.pools[].taints',
  '.pools[].kubelet',
  '.ssh',
  '.ssh.bastion.port',
  '.ssh.bastion.user',
  '.trusted_rest_mappings[].resource',
  '.trusted_rest_mappings[].namespaced',
  '.etcd_backup.s3.endpoint',
  '.etcd_backup.s3.region',
  '.etcd_backup.s3.prefix',
];

test('every field of cluster.yaml is read by code that does something with it', () => {
  const paths = pathsIn(z.toJSONSchema(declarationSchema, { io: 'input', unrepresentable: 'any' }));
  expect(paths.length).toBeGreaterThan(200);
  expect(paths.filter((path) => !isRead(path)).toSorted()).toEqual([...validationOnly, ...readIndirectly].toSorted());
});

test('a field does not count as read just because another field has the same name', () => {
  expect(['.constraints.name', '.reboot.state', '.etcd_backup.s3.address'].filter(isRead)).toEqual([]);
});
