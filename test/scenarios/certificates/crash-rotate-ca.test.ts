import { join } from 'node:path';
import { env } from 'node:process';
import { stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kmsPluginAuthority } from '../../../cluster/certificates/certificate.ts';
import { rotatables, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { writeAtomically } from '../../../lab/state.ts';
import type { RotationProgress } from '../../../workflows/contracts.ts';
import { newIdentity, retryingApiClient } from '../support/api-client.ts';
import { withWorkerKillAtEachBoundary } from '../support/worker-kills.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { sampleCredentials, captureCredentials } from './credential-probes.ts';
import { webhookConfiguration, webhookSecret } from '../resources/manifests.ts';
import { prepareKubectl, ensureCluster } from '../support/cluster-setup.ts';
import {
  apply,
  cke,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  reconcile,
  formatSeconds,
  status,
  until,
} from '../support/harness.ts';
import { issuersOf, expectOnlyNewCaPublished, rotate } from './rotations.ts';
import { sampleTlsConnections, tlsClientsOf } from './tls-connections.ts';

/** Leaves out the KMS plugin's CA, because this cluster does not run the plugin. test/scenarios/encryption/kms.test.ts rotates that CA. */
const casToRotate = rotatables.filter((ca) => ca !== kmsPluginAuthority);

/**
 * A Temporal worker is killed at each activity boundary, that is, just before and just after each activity. With `CKE_CRASH_DEATHS=0`, no
 * worker is killed.
 */
const deathMode = env['CKE_CRASH_DEATHS'] === '0' ? 'none' : 'at each boundary';

/** Timeout in milliseconds. A rotation takes a few minutes on an idle machine, and each worker death adds about 15 s. */
const timeoutMs = 1_800_000;

const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));

/** Boundaries at which a worker has died in an earlier rotation. Later rotations skip them, unless they match `caSpecificBoundary`. */
const coveredBoundaries = new Set<string>();

/** Boundaries of activities that differ from CA to CA. A worker dies at these in every rotation. */
const caSpecificBoundary =
  /^(before|after) (installFiles|replaceContainer|awaitHealthy|awaitCertificates|restartMember|moveLeaderAway|awaitMemberSynced|applyResources|beginRotation|settleHolders|advanceRotation)$/u;

/** Boundaries that every rotation passes. A worker must have died at each of them, or the test proves nothing. */
const requiredBoundaries = ['beginRotation', 'lookAtRotation', 'settleHolders', 'advanceRotation'].flatMap((name) => [
  `before ${name}`,
  `after ${name}`,
]);

describe('CAs are rotated while Temporal workers die and components keep communicating', { timeout: timeoutMs }, () => {
  beforeAll(async () => {
    await ensureCluster();
    await apply(writeDeclaration((document) => document.setIn(['ca_rotation', 'token_overlap_hours'], 0)));
    await kubectl('delete', 'deployment', 'ca-reader', '--ignore-not-found');
    await kubectl('create', 'deployment', 'ca-reader', '--image=cke.lab/echo:1', '--replicas=2');
    await kubectl('rollout', 'status', 'deployment/ca-reader', '--timeout=180s');
    const hook = join(lab.paths.directory, 'hook.yaml');
    writeAtomically(hook, [webhookSecret, webhookConfiguration].map((object) => stringify(object)).join('---\n'));
    await cke('resource', 'set', hook, '--wait', '--cluster', cluster);
    await until('a certificate for the webhook', hasCertificate, { seconds: 300 });
  });
  afterAll(async () => {
    await prepareKubectl();
    await kubectl('delete', 'deployment', 'ca-reader', '--ignore-not-found');
    await cke('resource', 'delete', 'secret', 'default/hook-tls', '--cluster', cluster);
    await cke('resource', 'delete', 'validatingwebhookconfiguration', 'hook', '--cluster', cluster);
    await apply(writeDeclaration());
  });

  test.each(casToRotate)('%s: no request is lost, and the old credentials are refused at the end', async (ca) => {
    await prepareKubectl();
    const oldCredentials = await captureCredentials(ca);
    for (const { what, check } of oldCredentials) expect(await check(), what).toBe('yes');
    const oldIdentity = await newIdentity();
    const client = retryingApiClient(controlPlanes);
    const sampler = tlsClientsOf(ca).length > 0 ? sampleTlsConnections(ca) : sampleCredentials(ca);
    const begun = performance.now();
    const { from, to } = await (deathMode === 'at each boundary' ? rotateThroughDeaths(ca) : rotate(ca));
    printMeasurement(`rotation of ${ca}`, formatSeconds(performance.now() - begun));
    const [answered, { samples, accepted, unreachable, rejections }] = [await client.stop(), await sampler.stop()];
    printMeasurement(`requests answered during the rotation of ${ca}`, answered);
    printMeasurement(
      'samples, connections accepted, connections unanswered',
      [samples, accepted, unreachable].join(', '),
    );
    expect(answered).toBeGreaterThan(0);
    expect(client.failed, 'requests that failed despite retries').toEqual([]);
    expect(accepted, 'accepted connections between components').toBeGreaterThan(unreachable);
    expect([...rejections], 'components that rejected each other’s credentials').toEqual([]);
    expect(await issuersOf(ca)).toEqual([to]);
    expect(from).not.toBe(to);
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect((await status()).rotations).toEqual([]);
    await prepareKubectl();
    for (const { what, check } of await captureCredentials(ca))
      expect(await check(), `${what}, with the new credentials`).toBe('yes');
    for (const { what, check } of oldCredentials)
      expect(await check(), `${what}, with the old credentials`).not.toBe('yes');
    if (ca === 'kubernetes') await expectOnlyNewCaPublished(oldIdentity);
  });
});

/** Runs the rotation while a worker dies at each of its activity boundaries in turn. */
async function rotateThroughDeaths(ca: Rotatable): Promise<RotationProgress> {
  const skippedBoundaries = [...coveredBoundaries].filter((boundary) => !caSpecificBoundary.test(boundary));
  let ended: RotationProgress | undefined;
  const deathBoundaries = await withWorkerKillAtEachBoundary(async () => {
    ended = await rotate(ca);
  }, skippedBoundaries);
  for (const boundary of deathBoundaries) coveredBoundaries.add(boundary);
  printMeasurement(`deaths in the rotation of ${ca}`, `${deathBoundaries.length}: ${deathBoundaries.join(', ')}`);
  expect(requiredBoundaries.filter((boundary) => !coveredBoundaries.has(boundary))).toEqual([]);
  if (ended === undefined) throw new Error(`the rotation of ${ca} did not end`);
  return ended;
}

async function hasCertificate(): Promise<true | undefined> {
  return (await kubectl('get', 'secret', 'hook-tls', '--output', 'json')).includes('tls.crt') || undefined;
}
