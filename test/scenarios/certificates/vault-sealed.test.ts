import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { retryingApiClient } from '../support/api-client.ts';
import { certificateKeyPairsOn, type CertificateKeyPair } from './certificates.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { issuersOf, rotate } from './rotations.ts';
import { whileSealed } from '../support/sealed.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, lab, reconcile, formatSeconds, status } from '../support/harness.ts';
import { untilActivityRuns } from '../support/temporal-server.ts';

const sealedSeconds = 30;
const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));

describe('Vault is sealed while certificates are rotated', { timeout: 900_000 }, () => {
  beforeAll(async () => {
    await ensureCluster();
  });
  afterAll(async () => {
    await lab.unsealVault();
    await apply(writeDeclaration());
  });

  test('leaf rotation: the old certificates keep working, each certificate on disk matches its key, and all are replaced', async () => {
    const before = new Set((await allPairs()).map(({ serial }) => serial));
    const client = retryingApiClient(controlPlanes);
    const begun = performance.now();
    const rotating = cke('certificates', 'rotate', '--cluster', cluster);
    await untilActivityRuns('installFiles');
    await whileSealed(sealedSeconds, async () => {
      for (const pair of await allPairs())
        expect(pair, `${pair.path} on ${pair.node}`).toMatchObject({ keyMatches: true });
    });
    const { code, stderr } = await rotating;
    expect(code, stderr).toBe(0);
    printMeasurement(
      'rotation of all leaf certificates, Vault sealed in the middle',
      formatSeconds(performance.now() - begun),
    );
    await client.stop();
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
    const after = await allPairs();
    expect(after.filter(({ serial }) => before.has(serial))).toEqual([]);
    expect(after.filter(({ keyMatches }) => !keyMatches)).toEqual([]);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });

  test('a CA rotation waits at its current stage while Vault is sealed, and resumes from that stage', async () => {
    const client = retryingApiClient(controlPlanes);
    const begun = performance.now();
    const rotating = rotate('server');
    await expect.poll(stageNow, { timeout: 120_000, interval: 200 }).toBe('reissue');
    await untilActivityRuns('installFiles');
    await whileSealed(sealedSeconds, async () => expect(await stageNow()).toBe('reissue'));
    const { from, to } = await rotating;
    printMeasurement('rotation of the server CA, Vault sealed in the middle', formatSeconds(performance.now() - begun));
    await client.stop();
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
    expect(await issuersOf('server')).toEqual([to]);
    expect(from).not.toBe(to);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});

const allPairs = async (): Promise<CertificateKeyPair[]> =>
  (await Promise.all(declaredNames.map((name) => certificateKeyPairsOn(lab.node(name))))).flat();

const stageNow = async (): Promise<string | undefined> => (await status()).rotations[0]?.rotation.stage;
