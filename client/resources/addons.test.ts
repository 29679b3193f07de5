import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Addon } from '../../cluster/declaration/addons.ts';
import { bad, testBadInputs } from '../../cluster/declaration/testing/bad-input.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import { addonOf } from '../../cluster/resources/user/addon.ts';
import { definitionOf } from '../../cluster/resources/user/definition.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { requireNoAddon, undeclaredAddonKeys, readAddons } from './addons.ts';
import { splitAddons } from './stored-addons.ts';
import type { Definitions } from './given-resources.ts';

const manifests = `
apiVersion: v1
kind: Namespace
metadata: {name: metrics}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: server, namespace: metrics}
spec:
  selector: {matchLabels: {app: server}}
  template:
    metadata: {labels: {app: server}}
    spec: {containers: [{name: server, image: 'registry.k8s.io/server:v1'}]}
`;
const sha256 = createHash('sha256').update(manifests).digest('hex');
const directory = mkdtempSync(join(tmpdir(), 'addons-'));
const file = join(directory, 'server.yaml');
let server: Server;
let url: string;

beforeAll(async () => {
  writeFileSync(file, manifests);
  server = createServer((request, response) => {
    response.statusCode = request.url === '/server.yaml' ? 200 : 404;
    response.end(manifests);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  url = `http://127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}/server.yaml`;
});
afterAll(() => {
  server.close();
  rmSync(directory, { recursive: true });
});

const addon = (fields: Partial<Addon> = {}): Addon => ({ name: 'server', source: file, sha256, images: {}, ...fields });

async function complaintFrom(call: Promise<unknown>): Promise<CkeError['complaint']> {
  const error: unknown = await call.catch((thrown: unknown) => thrown);
  if (error instanceof CkeError) return error.complaint;
  throw new Error(`not refused: ${String(error)}`);
}

describe('reading the manifests of an add-on', () => {
  test.each([
    ['a file', () => file],
    ['a URL', () => url],
  ])('objects are read from %s, and each is marked with the add-on’s name', async (_, source) => {
    const objects = await readAddons([addon({ source: source() })]);
    expect([...objects.keys()]).toEqual(['-/Namespace/-/metrics', 'apps/Deployment/metrics/server']);
    expect([...objects.values()].map(addonOf)).toEqual(['server', 'server']);
  });

  test('images are replaced with the declared overrides', async () => {
    const images = { 'registry.k8s.io/server:v1': 'registry.example.com/server:v1' };
    const objects = JSON.stringify([...(await readAddons([addon({ images })])).values()]);
    expect(objects).toContain('"image":"registry.example.com/server:v1"');
    expect(objects).not.toContain('registry.k8s.io');
  });

  test('manifests that do not match the pinned digest are refused', async () => {
    const error = await complaintFrom(readAddons([addon({ sha256: '0'.repeat(64) })]));
    expect(error).toMatchObject({ got: `sha256 ${sha256}`, want: `sha256 ${'0'.repeat(64)}` });
  });

  interface ErrorCase {
    title: string;
    fields: () => Partial<Addon>;
    expected: RegExp;
  }

  test.each<ErrorCase>([
    { title: 'a missing file', fields: () => ({ source: '/nowhere/a.yaml' }), expected: /ENOENT/ },
    { title: 'a URL that returns 404', fields: () => ({ source: `${url}.gone` }), expected: /status 404/ },
    {
      title: 'an override of an image that the manifests do not use',
      fields: () => ({ images: { 'a:1': 'b:1' } }),
      expected: /do not use the image a:1.*registry\.k8s\.io\/server:v1/s,
    },
  ])('an error is reported for $title', async ({ fields, expected }) => {
    expect(JSON.stringify(await complaintFrom(readAddons([addon(fields())])))).toMatch(expected);
  });

  test('two add-ons cannot contain the same object', async () => {
    const error = await complaintFrom(readAddons([addon(), addon({ name: 'again' })]));
    expect(error.message).toMatch(/again is refused: .*belongs to the add-on server already/);
  });
});

describe('add-ons alongside stored and user-defined resources', () => {
  const stored = (...objects: [ResourceKey, KubernetesObject][]): Definitions =>
    new Map(objects.map(([key, object]) => [key, { resource: { object, by: 'a', at: '' }, revision: '1' }]));
  const namespace = '-/Namespace/-/metrics' as ResourceKey;
  const plain: KubernetesObject = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'metrics' } };

  test('an add-on is refused if it contains an object that a user has already set', async () => {
    const desired = await readAddons([addon()]);
    expect(() => undeclaredAddonKeys(desired, stored([namespace, plain]))).toThrow(
      /add-on server has an object that was set by a person/,
    );
  });

  test('when an add-on is removed from the declaration, only its own objects are listed as undeclared', async () => {
    const desired = await readAddons([addon()]);
    const userObject = ['-/ConfigMap/default/mine' as ResourceKey, { ...plain, kind: 'ConfigMap' }] as const;
    const before = stored(...desired, [...userObject]);
    expect(undeclaredAddonKeys(desired, before)).toEqual([]);
    expect(undeclaredAddonKeys(new Map(), before)).toEqual([...desired.keys()]);
  });

  test('an add-on that is stored in its pinned version is not fetched again', async () => {
    const before = stored(...(await readAddons([addon()])));
    expect(splitAddons([addon({ source: 'https://away.example/' })], before)).toEqual({
      kept: new Set(['server']),
      toFetch: [],
    });
    expect(undeclaredAddonKeys(new Map(), before, new Set(['server']))).toEqual([]);
  });

  test.each<[string, Partial<Addon>, number]>([
    ['another digest is declared', { sha256: '0'.repeat(64) }, 2],
    ['another image is declared', { images: { 'registry.k8s.io/server:v1': 'mirror.example/server:v1' } }, 2],
    ['an object is missing', {}, 1],
    ['nothing is stored', {}, 0],
  ])('the add-on is fetched when %s', async (_name, fields, storedCount) => {
    const before = stored(...[...(await readAddons([addon()]))].slice(0, storedCount));
    expect(splitAddons([addon(fields)], before)).toEqual({ kept: new Set(), toFetch: [addon(fields)] });
  });

  test('when two add-ons contain the same object, the add-on that is already stored keeps it', async () => {
    const before = stored(...(await readAddons([addon()])));
    const desired = await readAddons([addon({ name: 'again' })]);
    expect(() => undeclaredAddonKeys(desired, before, new Set(['server']))).toThrow(/belongs to the add-on server/);
  });

  test('a user’s copy of an add-on’s object loses the add-on’s annotations, so it belongs to the user', () => {
    const annotations = { 'cke.cybozu.com/addon': 'server', 'cke.cybozu.com/addon-pin': 'x-1', mine: 'yes' };
    const copy = definitionOf({ ...plain, metadata: { name: 'copy', annotations } });
    expect(copy.metadata.annotations).toEqual({ mine: 'yes' });
  });

  test('a user can neither set nor delete an object that belongs to an add-on', async () => {
    const before = stored(...(await readAddons([addon()])));
    expect(() => requireNoAddon([namespace], before)).toThrow(/belongs to the add-on server/);
    expect(() => requireNoAddon(['-/Namespace/-/other'], before)).not.toThrow();
  });
});

const addons = (...entries: string[]) => document({ x: `addons: [${entries.join(', ')}]` });
const pin = `sha256: ${'a1'.repeat(32)}`;

test('a well-known add-on needs no source', () => {
  const [first] = accepted(addons(`{name: flannel, ${pin}}`)).addons;
  expect(first?.source).toMatch(/^https:\/\/github\.com\/flannel-io\/.*\.yml$/);
});

// prettier-ignore
const cases = [
  bad('an unknown add-on without a source', { source: addons(`{name: mine, ${pin}}`), code: 'missing-field', path: '/addons/0/source' }),
  bad('a Helm chart without rendered manifests', { source: addons(`{name: cilium, ${pin}}`), code: 'missing-field', says: /helm template/ }),
  bad('no digest', { source: addons('{name: flannel}'), code: 'required', path: '/addons/0/sha256' }),
  bad('a digest with the sha256: prefix', { source: addons(`{name: flannel, sha256: 'sha256:${'a'.repeat(64)}'}`), code: 'invalid-text', path: '/addons/0/sha256' }),
  bad('two add-ons with the same name', { source: addons(`{name: flannel, ${pin}}`, `{name: flannel, ${pin}}`), code: 'duplicate', path: '/addons/1/name' }),
  bad('an ftp URL as the source', { source: addons(`{name: flannel, ${pin}, source: 'ftp://a/b'}`), code: 'invalid-source' }),
];

describe('an invalid add-on declaration is refused', () => {
  testBadInputs(cases);
});
