import { randomInt } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createKubernetes } from '../activities/kubernetes/kubernetes.ts';
import { ports } from '../cluster/components/endpoint.ts';
import { declare } from '../cluster/reconcile/testing/fleet.ts';
import { startSilentServer } from '../test/fixtures/silent-server.ts';
import { explainFailure } from './cli/failure.ts';
import { createDrainDeps } from './nodes/drain-deps.ts';

/** Time limit of one request. docs/manager/client.md promises two minutes for a whole command. */
const limitMs = 30_000;

const credentials = { ca: '', certificate: '', privateKey: '' };
vi.mock('../activities/access/own-credentials.ts', () => ({
  ownCredentials: () => ({ kubernetes: async () => credentials }),
}));

const address = `127.${randomInt(10, 250)}.${randomInt(1, 250)}.9`;
const { nodes, ...rest } = declare();
const declaration = { ...rest, nodes: nodes.map((node) => ({ ...node, address })) };
const servers = { cluster: declaration.name, addresses: [address], credentials };
const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web', namespace: 'default' } };

const session = {
  vault: () => ({}),
  store: () => ({
    epochs: { current: async () => 7 },
    records: {
      all: async () => ({}),
      ofNode: async () => ({ drain: { before: 'schedulable' } }),
      putDrain: async () => {},
    },
  }),
};

let server: Awaited<ReturnType<typeof startSilentServer>>;
beforeAll(async () => {
  server = await startSilentServer({ host: address, port: ports.apiServer });
});
afterAll(() => server.stop());

/**
 * Each case is an API request that the named commands make, directly or through the Temporal worker.
 * `kubeconfig` and `resource list`, `get` and `diff` are not listed because they need only the management etcd and Vault.
 */
describe.concurrent('an API server that never responds', () => {
  const kubernetes = createKubernetes();
  const drainDeps = createDrainDeps(session as never, declaration);

  test.each<[string, () => Promise<unknown>]>([
    ['status, nodes, why and doctor, when probing one control plane', () => kubernetes.probe({ ...servers, address })],
    ['status and plan, when observing the cluster’s objects', () => kubernetes.observe({ ...servers, declaration })],
    ['resource set --wait', () => kubernetes.applyResource({ ...servers, object })],
    ['reconcile, which compares resources', () => kubernetes.listResources({ ...servers, kinds: [object] })],
    ['nodes prepare --upgrade-runtime, when draining', () => drainDeps.evict('worker-1')],
    ['nodes prepare --upgrade-runtime, when observing the node', () => drainDeps.observe('worker-1')],
    ['nodes prepare --upgrade-runtime, when uncordoning', () => drainDeps.uncordon('worker-1')],
  ])('%s: a timeout is reported within the time limit', async (_, request) => {
    const timeout = new Promise((resolve) => setTimeout(resolve, limitMs, 'the request is still pending'));
    const outcome = await Promise.race([request().then(JSON.stringify, explainFailure), timeout]);
    expect(outcome).toContain('no answer in time');
  });
});
