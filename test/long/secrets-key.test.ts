import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { beginKeyChange, untilKeyChanged, untilKeyChangeStage, readEncryptionRecord } from '../e2e/key-changes.ts';
import { ensureCluster } from '../e2e/cluster-setup.ts';
import { cke, cluster, printMeasurement, lab, seconds } from '../e2e/story.ts';
import {
  createSecrets,
  readAndWrite,
  storedPrefixes,
  wrongValues,
  type SecretTrafficLog,
} from '../e2e/stored-secrets.ts';

const count = 500;

describe('the encryption key is rotated while 500 Secrets are read and written', () => {
  const end = new AbortController();
  const going: { account?: Promise<SecretTrafficLog>; before: string; begun: number } = { before: '', begun: 0 };

  beforeAll(async () => {
    await ensureCluster();
    await createSecrets(count);
    going.before = (await readEncryptionRecord()).settled[0] ?? '';
  });
  afterAll(async () => {
    end.abort();
    await going.account;
    await lab.unsealVault();
  });

  test('the rotation resumes after the worker is killed and Vault is sealed, and the old key is removed', async () => {
    expect(Object.keys(await storedPrefixes())).toEqual([prefixOf(going.before)]);
    going.account = readAndWrite(count, end.signal);
    going.begun = performance.now();
    await beginKeyChange();

    await untilKeyChangeStage('leading');
    await lab.endWorkers('kill');
    await lab.startWorkers();
    await untilKeyChangeStage('rewriting');
    await lab.sealVault();
    const { code, stdout } = await cke('secrets', 'status', '--cluster', cluster);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/rewriting|dropping/)]);
    await sleep(5_000);
    await lab.unsealVault();

    await untilKeyChanged();
    printMeasurement(
      'key rotation for 500 Secrets, worker killed and Vault sealed',
      seconds(performance.now() - going.begun),
    );
  });

  test('every sampled read of a Secret succeeded on every API server', async () => {
    end.abort();
    const account = await going.account;
    expect(account?.unreadable).toEqual([]);
    for (const node of ['cp-1', 'cp-2', 'cp-3']) expect(account?.samples[node] ?? 0, node).toBeGreaterThan(50);
    printMeasurement('reads', Object.values(account?.samples ?? {}).join(', '));
    printMeasurement('Secrets written to', account?.written.size ?? 0);
  });

  test('every Secret holds its last written value, and is stored in etcd under the new key', async () => {
    const { settled } = await readEncryptionRecord();
    expect(settled).toHaveLength(1);
    expect(settled[0]).not.toBe(going.before);
    const stored = await storedPrefixes();
    expect(Object.keys(stored)).toEqual([prefixOf(settled[0] ?? '')]);
    expect(Object.values(stored)[0]).toBeGreaterThanOrEqual(count);
    const written = (await going.account)?.written ?? new Map<number, string>();
    expect(written.size).toBeGreaterThan(0);
    expect(await wrongValues('cp-2', written)).toEqual([]);
  });
});

const prefixOf = (cipher: string): string => `k8s:enc:${cipher.replace(' ', ':v1:')}:`;
