import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { authorities, kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { rotatables, tokenSigner, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { retryingApiClient } from '../support/api-client.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { captureCredentials } from './credential-probes.ts';
import { issuersOf, rotate } from './rotations.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, reconcile, formatSeconds, status } from '../support/harness.ts';

/** Only the riskiest CA, etcd's peer CA: a faulty rotation could cost etcd its quorum. crash-rotate-ca.test.ts rotates all CAs. */
const rotated: readonly Rotatable[] = ['etcd-peer'];

/** A timeout in milliseconds. A rotation takes a few minutes on an idle machine. */
const timeoutMilliseconds = 1_800_000;

const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));

describe('CAs are rotated while a client sends requests and retries failures', { timeout: timeoutMilliseconds }, () => {
  beforeAll(async () => {
    await ensureCluster();
    await apply(writeDeclaration((document) => document.setIn(['ca_rotation', 'token_overlap_hours'], 0)));
  });
  afterAll(async () => {
    await apply(writeDeclaration());
  });

  test.each(rotated)('%s: no request is lost, and the old credentials are refused afterwards', async (authority) => {
    const before = await captureCredentials(authority);
    const client = retryingApiClient(controlPlanes);
    const begun = performance.now();
    const { from, to } = await rotate(authority);
    printMeasurement(`rotation of ${authority}`, formatSeconds(performance.now() - begun));
    const answered = await client.stop();
    printMeasurement(`requests answered during the rotation of ${authority}`, answered);
    expect(answered).toBeGreaterThan(0);
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
    expect(await issuersOf(authority)).toEqual([to]);
    expect(from).not.toBe(to);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect((await status()).rotations).toEqual([]);
    const after = await captureCredentials(authority);
    for (const { what, check } of after) expect(await check(), `${what}, new credentials`).toBe('yes');
    for (const { what, check } of before) expect(await check(), `${what}, old credentials`).not.toBe('yes');
  });

  test('a rotation is rolled back while both the old and the new CA are trusted', async () => {
    const before = await issuersOf('kubernetes-aggregation');
    const rotation = cke('certificates', 'rotate-ca', 'kubernetes-aggregation', '--cluster', cluster);
    await expect.poll(async () => (await status()).rotations.length, { timeout: 60_000, interval: 500 }).toBe(1);
    const rollback = await cke(
      'certificates',
      'rotate-ca',
      'kubernetes-aggregation',
      '--rollback',
      '--cluster',
      cluster,
    );
    expect(rollback.stderr + rollback.stdout).toContain('rolled back to');
    expect(await rotation).toMatchObject({ code: 0 });
    expect(await issuersOf('kubernetes-aggregation')).toEqual(before);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  });
});

test('the rotatable keys are exactly Vault’s CAs, the token signing key and the KMS plugins’ CA', () => {
  expect(rotatables).toEqual([...authorities, tokenSigner, kmsPluginAuthority]);
});
