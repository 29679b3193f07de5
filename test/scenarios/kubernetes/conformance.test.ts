import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { newIdentity } from '../support/api-client.ts';
import { openApi } from './conformance/api.ts';
import type { Api } from './conformance/api.ts';
import { access } from './conformance/access.ts';
import { admission } from './conformance/admission.ts';
import type { Check } from './conformance/check.ts';
import { claims } from './conformance/claims.ts';
import { containerChecks } from './conformance/containers.ts';
import { crdChecks } from './conformance/definitions.ts';
import { disruptiveChecks } from './conformance/disruptive.ts';
import { jobs } from './conformance/jobs.ts';
import type { Kinds } from './conformance/kinds.ts';
import { garbageCollectionChecks } from './conformance/garbage-collection.ts';
import { apiMachineryChecks } from './conformance/machinery.ts';
import { dnsChecks } from './conformance/dns.ts';
import { createCheckNamespace } from './conformance/check-namespace.ts';
import { probes } from './conformance/probes.ts';
import { quotas } from './conformance/quotas.ts';
import { schedulingChecks } from './conformance/scheduling.ts';
import { security } from './conformance/security.ts';
import { services } from './conformance/services.ts';
import { storageChecks } from './conformance/storage.ts';
import { workloads } from './conformance/workloads.ts';
import { webhooks } from './conformance/webhooks.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { kubectl, lab, until } from '../support/harness.ts';

let openedApi: Api | undefined;
const api = (): Api => openedApi ?? expect.fail('the cluster was not set up');

async function run({ run: check, labels }: Check): Promise<void> {
  const ns = await createCheckNamespace(api(), labels);
  try {
    await check(ns);
  } finally {
    await ns.cleanUp();
  }
}

const remainingNamespaces = async () =>
  (await api().json<{ items: Kinds['Namespace'][] }>({ path: '/api/v1/namespaces?labelSelector=check' })).items;

beforeAll(async () => {
  await ensureCluster();
  for (const workload of ['daemonset/node-dns', 'deployment/cluster-dns'])
    await kubectl('rollout', 'status', '--namespace', 'kube-system', workload, '--timeout=240s');
  openedApi = openApi(lab.node('cp-1').address, await newIdentity());
});
afterAll(async () => {
  if (openedApi === undefined) return;
  const allGone = async () => (await remainingNamespaces()).length === 0 || undefined;
  await until('the namespaces of the checks are gone', allGone, { seconds: 600, everyMilliseconds: 1000 });
  openedApi.close();
});

/** Checks that take about a minute start first, so that the other checks run in the meantime. */
const slowFirst = [...jobs.toReversed(), ...storageChecks, ...claims, ...containerChecks, ...probes, ...workloads];
const rest = [
  ...services,
  ...dnsChecks,
  ...security,
  ...schedulingChecks,
  ...access,
  ...quotas,
  ...admission,
  ...apiMachineryChecks,
  ...garbageCollectionChecks,
  ...crdChecks,
  ...webhooks,
];
const checks = [...slowFirst, ...rest];

describe.concurrent('conformance checks that run concurrently', () => {
  for (const check of checks) test(check.what, () => run(check));
});

describe('disruptive conformance checks, which run one at a time', () => {
  for (const check of disruptiveChecks) test(check.what, () => run(check));
  test('there are at least 60 checks in total', () => {
    expect(checks.length + disruptiveChecks.length).toBeGreaterThanOrEqual(60);
  });
});
