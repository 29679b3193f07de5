import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { ports } from '../../../cluster/components/endpoint.ts';
import { kmsPluginName } from '../../../cluster/encryption/cipher.ts';
import { kmsVersionsOf } from '../../../cluster/encryption/kms-value.ts';
import { allContainers, containerIds, dockerOf, changedContainers } from '../support/containers.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { captureCredentials } from '../certificates/credential-probes.ts';
import { fromJson } from '../support/json.ts';
import { beginKeyChange, untilKeyChanged, untilKeyChangeStage, readEncryptionRecord } from './key-changes.ts';
import { issuersOf, rotate } from '../certificates/rotations.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import {
  createSecrets,
  readAndWrite,
  countStoredSecretsBy,
  storedPrefixes,
  wrongValues,
  type SecretTrafficLog,
} from './stored-secrets.ts';
import {
  apply,
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  reconcile,
  run,
  formatSeconds,
  status,
  until,
} from '../support/harness.ts';
import { shellBlocksOfChapter } from '../docs/guide.ts';

const secretCount = 500;
const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];

/** Declares the KMS provider. Nodes reach Vault through the lab's network bridge. */
const withVaultKms = (document: Document): void => {
  const record = lab.record();
  const ca = readFileSync(lab.paths.pki('ca.crt'), 'utf8');
  const vault = { address: `https://${record.gateway}:${record.ports.vault}`, ca };
  document.set('secrets_encryption', document.createNode({ provider: 'kms', vault }));
};

const withSecretbox = (document: Document): void =>
  document.set('secrets_encryption', document.createNode({ provider: 'secretbox' }));

/** Counts the Secrets in etcd, grouped by two transit key versions: the one in the KMS key id, and the one that wrapped the data key. */
const storedVersions = (): Promise<Record<string, number>> =>
  countStoredSecretsBy((value) => {
    const found = kmsVersionsOf(value, kmsPluginName);
    return found === undefined ? 'none' : `v${found.named}, wrapped by v${found.wrappedBy}`;
  });

async function minDecryptionVersion(): Promise<number> {
  const text = await run('vault', 'read', '-format=json', `cke/${cluster}/transit/keys/secrets`);
  return fromJson<{ data: { min_decryption_version: number } }>(text).data.min_decryption_version;
}

const runningOn = async (name: string): Promise<string[]> =>
  (await allContainers())
    .filter((one) => one.name === name && one.running)
    .map(({ node }) => node)
    .sort();

// No retries: each test continues from the state that the previous test left, so a retry would start from a different state.
describe('the data keys of Secrets are wrapped by Vault', { retry: 0 }, () => {
  const trafficAbort = new AbortController();
  const traffic: { log?: Promise<SecretTrafficLog> } = {};

  beforeAll(async () => {
    await freshLab({ images: 'kms too' });
    await run('cke-client', 'init', cluster, '--kms-from', lab.record().subnet);
    await lab.startWorkers();
    expect(await apply(writeDeclaration())).toMatchObject({ outcome: 'converged' });
    await prepareKubectl();
    await createSecrets(secretCount);
  });
  afterAll(async () => {
    trafficAbort.abort();
    await traffic.log;
    await lab.unsealVault();
  });

  test('once KMS is declared, the plugin runs on every control plane and Secrets are still encrypted with secretbox', async () => {
    expect(await apply(writeDeclaration(withVaultKms))).toMatchObject({ outcome: 'blocked' });
    expect(await runningOn('vault-kms')).toEqual(controlPlanes);
    expect(JSON.stringify(await storedPrefixes())).toMatch(/^{"k8s:enc:secretbox:v1:key-1:":\d+}$/);
  });

  test('the plugin’s port is open to every host, until the commands in docs/manager/security.md restrict it to its own node', async () => {
    const [closePort = ''] = shellBlocksOfChapter('security.md', 'Close the port of', 1);
    for (const name of controlPlanes) {
      const node = lab.node(name);
      const fetchMetrics = () => fetch(`http://${node.address}:${ports.kmsHealth}/metrics`);
      expect((await fetchMetrics()).status, name).toBe(200);
      // Running the commands a second time must do no harm.
      for (const _ of [1, 2]) await node.exec(['sh', '-ec', closePort]);
      await expect(fetchMetrics(), name).rejects.toThrow();
      expect(await node.fetch(`http://127.0.0.1:${ports.kmsHealth}/metrics`), name).toContain('process_start_time');
    }
  });

  test('docker inspect shows no secret in the plugin’s container', async () => {
    for (const name of controlPlanes) {
      const inspection = JSON.stringify(await dockerOf(lab.node(name)).getContainer('vault-kms').inspect());
      expect(inspection.match(/PRIVATE KEY|hvs\.|secret-id/)).toBeNull();
    }
  });

  test('encryption switches to KMS while Secrets are read and written', async () => {
    traffic.log = readAndWrite(secretCount, trafficAbort.signal);
    const begun = performance.now();
    await beginKeyChange();
    await untilKeyChanged();
    printMeasurement('500 Secrets from secretbox to kms', formatSeconds(performance.now() - begun));
    expect((await readEncryptionRecord()).settled).toEqual(['kms v1']);
    expect(Object.keys(await storedVersions())).toEqual(['v1, wrapped by v1']);
    expect(await reconcile()).toMatchObject({ outcome: 'converged' });
  });

  test('a key rotation completes after Vault was sealed: no container is replaced, and the old key version is retired', async () => {
    const before = await containerIds();
    const begun = performance.now();
    await beginKeyChange();
    await untilKeyChangeStage('leading');
    await lab.sealVault();
    const { code, stdout } = await cke('secrets', 'status', '--cluster', cluster);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/kms v1 → kms v2/)]);
    await sleep(40_000);
    expect(await runningOn('vault-kms')).toEqual(controlPlanes);
    await lab.unsealVault();
    await untilKeyChanged();
    printMeasurement(
      'another version of the transit key for 500 Secrets, Vault sealed for 40 s',
      formatSeconds(performance.now() - begun),
    );
    expect(Object.keys(await storedVersions())).toEqual(['v2, wrapped by v2']);
    expect(await minDecryptionVersion()).toBe(2);
    expect(changedContainers(before, await containerIds())).toEqual([]);
  });

  test('after the plugins’ CA is rotated, each control plane logs in with a new certificate and the old ones are refused', async () => {
    const before = await captureCredentials('vault-kms');
    for (const { what, check } of before) expect(await check(), what).toBe('yes');
    const ids = await containerIds();
    const begun = performance.now();
    const { from, to } = await rotate('vault-kms');
    printMeasurement('rotation of vault-kms', formatSeconds(performance.now() - begun));
    expect(from).not.toBe(to);
    expect(await issuersOf('vault-kms')).toEqual([to]);
    expect(changedContainers(ids, await containerIds())).toEqual(controlPlanes.map((name) => `${name}/vault-kms`));
    for (const { what, check } of await captureCredentials('vault-kms'))
      expect(await check(), `${what}, signed by the new CA`).toBe('yes');
    for (const { what, check } of before) expect(await check(), `${what}, signed by the old CA`).not.toBe('yes');
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect((await status()).rotations).toEqual([]);
    const { stdout } = await cke(
      'certificates',
      'list',
      '--kind',
      'vault-kms',
      '--cluster',
      cluster,
      '--output',
      'json',
    );
    const { certificates } = fromJson<{ certificates: { node: string }[] }>(stdout);
    expect(certificates.map(({ node }) => node)).toEqual(controlPlanes);
  });

  test('every sampled read of a Secret succeeded on every API server, and each Secret holds its last written value', async () => {
    trafficAbort.abort();
    const trafficLog = await traffic.log;
    expect(trafficLog?.unreadable).toEqual([]);
    for (const node of controlPlanes) expect(trafficLog?.samples[node] ?? 0, node).toBeGreaterThan(50);
    expect(await wrongValues('cp-2', trafficLog?.written ?? new Map())).toEqual([]);
  });

  test('an API server that starts while Vault is sealed is reported as waiting, and the other API servers keep serving', async () => {
    await lab.sealVault();
    const node = lab.node('cp-3');
    await dockerOf(node).getContainer('kube-apiserver').restart({ t: 5 });
    await until(
      'a status that says the API server waits for its KMS plugin',
      async () => {
        const nodeView = (await status()).view?.nodes.find(({ name }) => name === node.name);
        const server = nodeView?.components.find(({ component }) => component === 'kube-apiserver');
        return server?.health.includes('it waits for its KMS plugin') || undefined;
      },
      { seconds: 90, everyMilliseconds: 1000 },
    );
    expect(await kubectl('get', 'secret', '-n', 'keys', 'secret-1', '-o', 'name')).toContain('secret-1');
    await lab.unsealVault();
    await until('the cluster converges again', async () => (await reconcile()).outcome === 'converged' || undefined, {
      seconds: 180,
      everyMilliseconds: 2000,
    });
  });

  test('after a switch back to secretbox, the plugin is removed once no Secret needs it', async () => {
    expect(await apply(writeDeclaration(withSecretbox))).toMatchObject({ outcome: 'blocked' });
    expect(await runningOn('vault-kms')).toEqual(controlPlanes);
    await beginKeyChange();
    await untilKeyChanged();
    expect(JSON.stringify(await storedPrefixes())).toMatch(/^{"k8s:enc:secretbox:v1:key-2:":\d+}$/);
    expect(await reconcile()).toMatchObject({ outcome: 'converged' });
    expect(await runningOn('vault-kms')).toEqual([]);
  });
});
