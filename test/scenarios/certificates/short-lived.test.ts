import { env } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { retryingApiClient } from '../support/api-client.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, printMeasurement, history, formatSeconds, untilConverged } from '../support/harness.ts';
import { retryingEtcdClient } from './etcd-client.ts';
import { sampleCertificates } from './certificate-sampler.ts';

/** 20 minutes, unless `CKE_SOAK_MINUTES` is set. The minimum is 5 minutes, so that every certificate is renewed twice. */
const minutes = Math.max(5, Number(env['CKE_SOAK_MINUTES'] ?? 20));

const lifetimeMinutes = 3;
const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));

/** Each certificate is valid for three minutes, and is renewed in the second half of its lifetime. */
function writeShortLivedDeclaration(): string {
  return writeDeclaration((document) =>
    document.set('certificates', { lifetime_hours: lifetimeMinutes / 60, renew_before_hours: lifetimeMinutes / 120 }),
  );
}

describe(`certificates valid for ${lifetimeMinutes} minutes, in a run of ${minutes} minutes`, () => {
  beforeAll(async () => {
    await ensureCluster();
    const begun = performance.now();
    const { outcome } = await apply(writeShortLivedDeclaration());
    printMeasurement(`switch to short-lived certificates: ${outcome}`, formatSeconds(performance.now() - begun));
  });
  afterAll(async () => {
    await apply(writeDeclaration());
  });

  test('no request is lost, no expired certificate is seen, and every kind of certificate is renewed repeatedly', async () => {
    const begun = new Date().toISOString();
    const [api, etcd] = [retryingApiClient(controlPlanes), await retryingEtcdClient(controlPlanes)];
    const sampler = sampleCertificates();
    for (let minute = 1; minute <= minutes; minute += 1) {
      await sleep(60_000);
      const { samples, expired, serials } = sampler.seen;
      const counts = [...serials.values()].map(({ size }) => size);
      printMeasurement(
        `after ${minute} min`,
        `${samples} samples, ${expired.size} expired, ${Math.min(...counts)} to ${Math.max(...counts)} serials per node and kind`,
      );
    }
    const [answeredRequests, etcdRoundTrips, seen] = [await api.stop(), await etcd.stop(), await sampler.stop()];
    printMeasurement('requests to the API answered', answeredRequests);
    printMeasurement('values written to etcd and read back', etcdRoundTrips);
    const failed = (await history(200)).filter(({ at }) => at > begun).flatMap(({ report }) => report.failed);
    printMeasurement('steps that failed and were tried again', failed.length);
    for (const { step, message } of failed.slice(0, 10)) printMeasurement(step, message);
    expect([...seen.expired]).toEqual([]);
    expect(api.failed, 'API requests that failed despite retries').toEqual([]);
    expect(etcd.failed, 'etcd requests that failed despite retries').toEqual([]);
    const rarelyRenewed = [...seen.serials].filter(([, { size }]) => size <= minutes / lifetimeMinutes);
    expect(
      rarelyRenewed.map(([certificate]) => certificate),
      'certificates that were renewed too rarely',
    ).toEqual([]);
    await untilConverged(300);
  });
});
