import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { beginKeyChange, untilKeyChanged, untilKeyChangeStage, readEncryptionRecord } from './key-changes.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { cke, cluster, printMeasurement, lab, formatSeconds } from '../support/harness.ts';
import { createSecrets, readAndWrite, storedPrefixes, wrongValues, type SecretTrafficLog } from './stored-secrets.ts';

const secretCount = 500;

describe('the encryption key is rotated while 500 Secrets are read and written', () => {
  const trafficAbort = new AbortController();
  const rotation: { trafficLog?: Promise<SecretTrafficLog>; oldCipher: string; begun: number } = {
    oldCipher: '',
    begun: 0,
  };

  beforeAll(async () => {
    await ensureCluster();
    await createSecrets(secretCount);
    rotation.oldCipher = (await readEncryptionRecord()).settled[0] ?? '';
  });
  afterAll(async () => {
    trafficAbort.abort();
    await rotation.trafficLog;
    await lab.unsealVault();
  });

  test('the rotation resumes after the worker is killed and Vault is sealed, and the old key is removed', async () => {
    expect(Object.keys(await storedPrefixes())).toEqual([prefixOf(rotation.oldCipher)]);
    rotation.trafficLog = readAndWrite(secretCount, trafficAbort.signal);
    rotation.begun = performance.now();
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
      formatSeconds(performance.now() - rotation.begun),
    );
  });

  test('every sampled read of a Secret succeeded on every API server', async () => {
    trafficAbort.abort();
    const trafficLog = await rotation.trafficLog;
    expect(trafficLog?.unreadable).toEqual([]);
    for (const node of ['cp-1', 'cp-2', 'cp-3']) expect(trafficLog?.samples[node] ?? 0, node).toBeGreaterThan(50);
    printMeasurement('reads', Object.values(trafficLog?.samples ?? {}).join(', '));
    printMeasurement('Secrets written to', trafficLog?.written.size ?? 0);
  });

  test('every Secret holds its last written value, and is stored in etcd under the new key', async () => {
    const { settled } = await readEncryptionRecord();
    expect(settled).toHaveLength(1);
    expect(settled[0]).not.toBe(rotation.oldCipher);
    const stored = await storedPrefixes();
    expect(Object.keys(stored)).toEqual([prefixOf(settled[0] ?? '')]);
    expect(Object.values(stored)[0]).toBeGreaterThanOrEqual(secretCount);
    const written = (await rotation.trafficLog)?.written ?? new Map<number, string>();
    expect(written.size).toBeGreaterThan(0);
    expect(await wrongValues('cp-2', written)).toEqual([]);
  });
});

const prefixOf = (cipher: string): string => `k8s:enc:${cipher.replace(' ', ':v1:')}:`;
