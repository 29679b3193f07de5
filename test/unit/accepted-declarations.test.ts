import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { componentSpec, componentsOf } from '../../cluster/components/component-spec.ts';
import { isMapping } from '../../cluster/declaration/mapping.ts';
import { parseAcceptedDeclaration, parseDeclaration } from '../../cluster/declaration/parse/parse.ts';
import { corednsDeployment } from '../../cluster/resources/built-in/coredns-deployment.ts';

/**
 * Holds declarations that release 0.1.0 accepted (`.yaml`), and the Declaration that 0.1.0 parsed from each (`.json`). `fields.json`
 * lists the fields and enum values of that release's schema. Never change these files; a later release adds its own.
 */
const directory = new URL('../fixtures/accepted-declarations/', import.meta.url);
const files = readdirSync(directory).filter((name) => name.endsWith('.yaml'));

const read = (name: string): string => readFileSync(new URL(name, directory), 'utf8');

/** Default images that changed after 0.1.0, as [old, new]. The new defaults also apply to a declaration that 0.1.0 accepted. */
const replacedImages = [
  ['ghcr.io/cybozu/unbound:1.25.1.1', 'ghcr.io/cybozu/unbound:1.25.2.1'],
  ['haproxy:3.0.10', 'haproxy:3.0.25'],
] as const;

test.each(files)('%s still parses to the same declaration as when it was accepted', (file) => {
  const oldJson = read(file.replace(/yaml$/, 'json'));
  const expectedJson = replacedImages.reduce(
    (text, [old, image]) => text.replaceAll(`"${old}"`, `"${image}"`),
    oldJson,
  );
  // Only a partial match: fields added by later releases are present too, with their defaults.
  expect(parseAcceptedDeclaration({ text: read(file) })).toMatchObject({
    outcome: 'opened',
    declaration: JSON.parse(expectedJson) as unknown,
  });
});

const originalImages = {
  etcd: 'quay.io/coreos/etcd:v3.6.16',
  'kube-apiserver': 'registry.k8s.io/kube-apiserver:v1.34.4',
  'kube-controller-manager': 'registry.k8s.io/kube-controller-manager:v1.34.4',
  'kube-scheduler': 'registry.k8s.io/kube-scheduler:v1.34.4',
  'kube-proxy': 'registry.k8s.io/kube-proxy:v1.34.4',
  kubelet: 'ghcr.io/siderolabs/kubelet:v1.34.4',
};

test('a cluster whose declaration sets no version keeps its images when the default version changes', () => {
  const parsed = parseAcceptedDeclaration({ text: read('flow.yaml') });
  if (parsed.outcome === 'refused') throw new Error('refused');
  const { declaration } = parsed;
  const images = declaration.nodes.flatMap((node) =>
    componentsOf(declaration, node).map((component) => {
      const membership = { start: 'settled', directory: 'm-1' } as const;
      return [component, componentSpec({ declaration, node, component, membership }).container.image];
    }),
  );
  expect(Object.fromEntries(images)).toMatchObject(originalImages);
  expect(JSON.stringify(corednsDeployment({ declaration, upstreams: [] }))).toContain('coredns/coredns:v1.14.7');
});

test('every field and enum value of the old schema appears in at least one accepted declaration', () => {
  const fields = JSON.parse(read('fields.json')) as string[];
  const covered = new Set(files.flatMap((file) => fieldsIn(parse(read(file), { merge: true }))));
  expect(fields.filter((field) => !covered.has(field))).toEqual([]);
});

test('a rule added after a declaration was accepted applies only to new declarations', () => {
  const text = `${read('s3-backup.yaml')}\ncertificates: {lifetime_hours: 1000000}\n`;
  expect(parseDeclaration(text)).toMatchObject({ outcome: 'refused', problems: [{ code: 'out-of-range' }] });
  expect(parseAcceptedDeclaration({ text })).toMatchObject({
    outcome: 'opened',
    declaration: { certificates: { lifetime_hours: 1_000_000 } },
  });
});

test.each([
  ['an unknown field', 'unknown_field: 1'],
  ['a value of the wrong type', 'dns_exporter: [1]'],
])('%s makes even an accepted declaration unreadable', (_, line) => {
  expect(parseAcceptedDeclaration({ text: `${read('s3-backup.yaml')}\n${line}\n` })).toMatchObject({
    outcome: 'refused',
  });
});

/** Lists each field of a document, as in `nodes[].address`, and each string value, as in `apiVersion=cke/v1`. */
function fieldsIn(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((entry) => fieldsIn(entry, `${path}[]`));
  if (typeof value === 'string') return [`${path}=${value}`];
  if (!isMapping(value)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    const inner = path === '' ? name : `${path}.${name}`;
    return [inner, ...fieldsIn(field, inner)];
  });
}
