import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import type { KubernetesObject } from '../../../cluster/resources/kubernetes-object.ts';
import { writeAtomically } from '../../../lab/state.ts';
import { fromJson } from '../support/json.ts';
import { manyObjects, namespaces, secretPasswordOf, webhookConfiguration, webhookSecret } from './manifests.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import {
  cke,
  cluster,
  printMeasurement,
  history,
  kubectl,
  lab,
  lastReport,
  reconcile,
  run,
  formatSeconds,
  until,
} from '../support/harness.ts';

interface LiveObject {
  metadata: { name: string; resourceVersion: string };
  data?: Record<string, string>;
  webhooks?: { clientConfig: { caBundle: string } }[];
}

const file = (): string => join(lab.paths.directory, 'resources.yaml');

function writeManifestFile(objects: readonly KubernetesObject[]): string {
  writeAtomically(file(), objects.map((object) => stringify(object, { version: '1.1' })).join('---\n'));
  return file();
}

async function setResources(objects: readonly KubernetesObject[], ...flags: string[]): Promise<OperationReport> {
  const result = await cke(
    'resource',
    'set',
    writeManifestFile(objects),
    '--wait',
    ...flags,
    '--cluster',
    cluster,
    '--output',
    'json',
  );
  expect(result.code, result.stderr).not.toBe(1);
  return fromJson<OperationReport>(result.stdout);
}

const list = async (kind: string): Promise<LiveObject[]> =>
  fromJson<{ items: LiveObject[] }>(
    await kubectl('get', kind, '-A', '-l', 'cke.cybozu.com/resource=user', '--output', 'json'),
  ).items;

async function get(kind: string, name: string, namespace = 'default'): Promise<LiveObject> {
  return fromJson<LiveObject>(await kubectl('get', kind, name, '-n', namespace, '--output', 'json'));
}

const configMap = (name: string, data: Record<string, string>): KubernetesObject => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});

/** Approves everything that is waiting for approval. */
async function approveAll(): Promise<void> {
  const report = await reconcile();
  for (const { fingerprint } of report.pending ?? [])
    await run('cke-client', 'approve', fingerprint, '--cluster', cluster);
}

describe('user-defined Kubernetes objects', () => {
  const objects = manyObjects();
  beforeAll(ensureCluster);
  afterAll(async () => {
    // `resource set` refuses an empty file, so prune everything except one placeholder, and then delete the placeholder.
    await cke('resource', 'set', writeManifestFile([configMap('placeholder', {})]), '--prune', '--cluster', cluster);
    await cke('resource', 'delete', 'configmap', 'placeholder', '--cluster', cluster);
    await until(
      'the test’s objects are deleted',
      async () => {
        await approveAll();
        return (await reconcile()).outcome === 'converged' || undefined;
      },
      { seconds: 240, everyMilliseconds: 2000 },
    );
  });

  test('500 objects in one file are applied, although each comes before the objects it depends on', async () => {
    expect(objects).toHaveLength(500);
    expect(new Set(objects.map(({ kind }) => kind)).size).toBeGreaterThanOrEqual(20);
    const began = Date.now();
    const report = await setResources(objects);
    printMeasurement('500 objects, from the file into the cluster', formatSeconds(Date.now() - began));
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(await list('configmap')).toHaveLength(255);
    expect(await list('widgets.shop.example.com')).toHaveLength(20);
    const [secret] = await list('secret');
    expect(Buffer.from(secret?.data?.['password'] ?? '', 'base64').toString()).toMatch(
      /^a-password-of-the-story-\d+$/u,
    );
  });

  test('the content of Secrets is not in the management etcd, nor printed by `resource get`', async () => {
    const dump = await run('etcdctl', 'get', `cke/${cluster}/`, '--prefix');
    expect(dump).toContain('Secret/shop-b/web-7');
    expect(dump).not.toContain('a-password-of-the-story');
    expect(dump).not.toContain(Buffer.from(secretPasswordOf(7)).toString('base64'));
    const result = await cke('resource', 'get', 'secret', 'shop-b/web-7', '--cluster', cluster);
    expect(result.code, result.stderr).toBe(0);
    expect(result.stdout).toContain('kind: Secret');
    expect(result.stdout).not.toMatch(/^(data|stringData):/mu);
  });

  test('a second reconciliation changes nothing', async () => {
    const before = await list('configmap');
    const began = Date.now();
    const report = await reconcile();
    printMeasurement('reconciliation of 500 unchanged objects', formatSeconds(Date.now() - began));
    expect(report).toMatchObject({ outcome: 'converged', done: [] });
    expect((await cke('resource', 'diff', writeManifestFile(objects), '--cluster', cluster)).code).toBe(0);
    const after = await list('configmap');
    const versions = (items: LiveObject[]) => items.map(({ metadata }) => metadata.resourceVersion);
    expect(versions(after)).toEqual(versions(before));
  });

  test('manual changes to fields that the manifest sets are reverted, and other fields are kept', async () => {
    const manualPatch = '{"data":{"key":"changed by hand","theirs":"stays"}}';
    await kubectl('patch', 'configmap', 'web-4', '-n', 'shop-a', '--type=merge', '-p', manualPatch);
    await kubectl('delete', 'configmap', 'web-6', '-n', 'shop-a');
    await reconcile();
    const done = (await history(3)).flatMap(({ report }) => report.done);
    expect(done.join()).toMatch(/kubectl.* changed fields that are ours/u);
    expect((await get('configmap', 'web-4', 'shop-a')).data).toEqual({ key: 'value 4', mode: '0644', theirs: 'stays' });
    expect((await get('configmap', 'web-6', 'shop-a')).data).toMatchObject({ key: 'value 6' });
  });

  test('an invalid object is reported with the API server’s message, and does not delay other objects', async () => {
    const bad = { ...configMap('bad', {}), data: { key: { not: 'a text' } } };
    const report = await setResources([bad, configMap('good', { key: 'value' })]);
    expect(report.outcome).toBe('blocked');
    const refused = report.blockers.filter(({ gate }) => gate === 'resource-refused');
    expect(refused).toHaveLength(1);
    expect(refused[0]?.because).toMatch(/^ConfigMap default\/bad: .*data/u);
    expect((await get('configmap', 'good')).data).toEqual({ key: 'value' });
    const listed = await cke('resource', 'list', '--cluster', cluster);
    expect(listed.code).toBe(3);
    await setResources([configMap('bad', { key: 'a text' })]);
    expect((await get('configmap', 'bad')).data).toEqual({ key: 'a text' });
    expect((await cke('resource', 'list', '--cluster', cluster)).code).toBe(0);
  });

  test('a change is applied promptly even without --wait; an object with pruning disabled survives `resource delete`', async () => {
    const kept = configMap('kept', { key: 'stays' });
    kept.metadata.annotations = { 'cke.cybozu.com/prune': 'disabled' };
    await run('cke-client', 'resource', 'set', writeManifestFile([kept]), '--cluster', cluster);
    const began = Date.now();
    await until('the new object', async () => (await get('configmap', 'kept')).data?.['key'], { seconds: 60 });
    printMeasurement('from the end of `resource set` to the object', formatSeconds(Date.now() - began));
    await run('cke-client', 'resource', 'delete', 'configmap', 'default/kept', '--cluster', cluster);
    expect(await reconcile()).toMatchObject({ outcome: 'converged' });
    expect((await get('configmap', 'kept')).data).toEqual({ key: 'stays' });
    expect((await cke('resource', 'list', '--cluster', cluster)).stdout).not.toContain('kept');
    await kubectl('delete', 'configmap', 'kept');
  });

  test('a certificate request for an invalid Service name is refused before anything is stored', async () => {
    const invalidSecret = {
      ...webhookSecret,
      metadata: { name: 'invalid', annotations: { 'cke.cybozu.com/issue-cert': 'a,b' } },
    };
    const { code, stderr } = await cke('resource', 'set', writeManifestFile([invalidSecret]), '--cluster', cluster);
    expect([code, stderr]).toEqual([1, expect.stringContaining('want the name of a Service, got "a,b"')]);
  });

  test('a webhook’s injected CA bundle verifies the certificate issued into its Secret', async () => {
    const report = await setResources([webhookSecret, webhookConfiguration]);
    expect(report).toMatchObject({ outcome: 'converged' });
    const { data = {} } = await get('secret', 'hook-tls');
    const pem = (text = '') => Buffer.from(text, 'base64').toString();
    const leaf = new X509Certificate(pem(data['tls.crt']));
    expect(leaf.subjectAltName).toContain('DNS:hook.default.svc');
    expect(pem(data['tls.key'])).toContain('PRIVATE KEY');
    const { webhooks = [] } = await get('validatingwebhookconfiguration', 'hook');
    const authority = new X509Certificate(pem(webhooks[0]?.clientConfig.caBundle));
    expect(leaf.verify(authority.publicKey)).toBe(true);
    expect(await reconcile()).toMatchObject({ done: [] });
    expect((await get('secret', 'hook-tls')).data, 'the same certificate').toEqual(data);
  });

  test('--prune deletes objects that are no longer in the file; deleting a namespace or a CRD needs approval', async () => {
    const report = await setResources([configMap('good', { key: 'value' })], '--prune');
    expect(report.outcome).toBe('waiting');
    const pendingTargets = (report.pending ?? []).map(({ target }) => target);
    expect(pendingTargets).toContain('CustomResourceDefinition widgets.shop.example.com');
    expect(pendingTargets).toEqual(expect.arrayContaining(namespaces.map((name) => `Namespace ${name}`)));
    expect(await list('secret')).toEqual([]);
    expect((await list('configmap')).map(({ metadata }) => metadata.name)).toEqual(['good']);
    expect(await list('namespace')).toHaveLength(2);
    expect((await lastReport()).pending).toHaveLength(pendingTargets.length);
    await approveAll();
    await until('the namespaces are gone', async () => (await list('namespace')).length === 0 || undefined, {
      seconds: 240,
    });
    const definitions = () => kubectl('get', 'crd', '--output', 'name');
    const probe = async () => !(await definitions()).includes('widgets.shop.example.com') || undefined;
    await until('the CRD is gone', probe, { seconds: 240 });
  });
});
