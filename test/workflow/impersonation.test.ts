import { WithStartWorkflowOperation, type Client } from '@temporalio/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { approvalActivities } from '../../activities/approvals/approvals.ts';
import type { Activities } from '../../activities/contracts/activities.ts';
import { campaignActivities } from '../../activities/reconcile/campaigns.ts';
import { acceptedDeclarations } from '../../activities/reconcile/declarations.ts';
import { peopleActivities } from '../../activities/access/people.ts';
import { personOf } from '../../activities/store/people.ts';
import { createStore, type Store } from '../../activities/store/store.ts';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { explainFailure } from '../../client/cli/failure.ts';
import { askToWrite } from '../../client/session/ask-worker.ts';
import { storeWithRequester } from '../../client/session/store-with-requester.ts';
import { ensureInventorySchedule } from '../../client/manager/schedules.ts';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import {
  approve,
  clusterWorkflowId,
  inventoryWorkflowId,
  rebootWorkflowId,
  requestReconcile,
  taskQueue as cluster,
} from '../../workflows/contracts.ts';
import type { clusterWorkflow } from '../../workflows/index.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { startGateway, type TestGateway } from './gateway.ts';
import { nothingToDo, scriptActivities } from './script.ts';
import { withTestCluster } from './test-cluster.ts';

// These tests reach the manager's servers the way a logged-in person does: etcd has authentication on, and Temporal is behind its gateway.
// cke-client always uses the task queue `cke`, but the test's Temporal worker polls a task queue that has the cluster's name.
// So the cluster is named `cke`.

let etcd: TestEtcd;
let store: Store;
let gateway: TestGateway;
const openStores: Store[] = [];

const storeOf = (user: string, role?: PersonRole): Store => {
  const endpoints = etcd.members.map(({ clientUrl }) => clientUrl);
  const person = role && { name: personOf(user), role };
  const userStore = createStore({ endpoints, credentials: etcd.authority.credentials(user), person });
  openStores.push(userStore);
  return userStore;
};

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  store = storeOf('root');
  await store.access.setUp('client');
  await store.access.enableAuth();
  gateway = await startGateway(etcd.authority, (user) => store.access.roleOf(user));
});
afterAll(async () => {
  await gateway?.close();
  for (const one of openStores) one.close();
  await etcd?.down();
});

async function login(name: string, role: PersonRole): Promise<{ client: Client; store: Store; direct: Store }> {
  const user = await store.access.grantRole(name, role, [cluster]);
  const client = await gateway.clientOf(user);
  const direct = storeOf(user, role);
  return {
    client,
    direct,
    store: storeWithRequester(direct, { person: { name, role }, temporal: async () => client }),
  };
}

const pendingApproval: PendingApproval = {
  kind: 'remove-node',
  target: 'w-9',
  from: 'worker',
  to: 'gone',
  revision: 1,
  fingerprint: '3f9c2a71d04be85c6a10',
  risk: 'worker-removal',
  because: 'it has left the declaration',
  nodes: ['w-9'],
};

test('an operator can’t have a change approved in the name of somebody else', async () => {
  const declarations = acceptedDeclarations(store.declarations);
  const campaigns = campaignActivities({ store, declarations, observe: {} as never });
  const reboots: string[] = [];
  const scripted = scriptActivities({
    look: () => ({ plan: { ...nothingToDo, phase: 'waiting', pending: [pendingApproval] } }),
    overrides: {
      ...approvalActivities({ store }),
      ...peopleActivities({ store }),
      acceptDeclaration: (input) => campaigns.acceptDeclaration(input),
      askForReboot: async ({ by }) => void reboots.push(by),
      lookAtReboot: async () => ({ stage: 'done', because: 'it was rebooted', isNext: false }),
    },
  });
  await withTestCluster(cluster, scripted, async () => {
    const otto = await login('otto', 'operator');
    const anna = await login('anna', 'approver');
    const text = document({ name: `name: ${cluster}` });
    const putOptions = { kubernetesVersion: '1.37.3', defaults: 1, by: 'anna' };

    // Otto tries to write as Anna: first directly to the management etcd, then through the Temporal worker.
    await expect(otto.direct.declarations.put(cluster, text, putOptions)).rejects.toThrow(
      'does not let otto change this',
    );
    expect(await otto.store.declarations.put(cluster, text, { ...putOptions, expectedRevision: 0 })).toBe(1);
    const writeRequest = {
      write: 'declaration',
      cluster,
      text: `${text}\n# again`,
      baseRevision: 1,
      by: 'anna',
    } as const;
    expect(await askToWrite(otto.client, writeRequest)).toEqual({ revision: 2 });
    expect((await store.declarations.get(cluster, 1))?.by).toBe('otto');
    expect((await store.declarations.get(cluster, 2))?.by).toBe('otto');

    const epoch = await store.epochs.acquire(cluster);
    const policy = { required_for: ['worker-removal' as const], expire_after_hours: 24, by_another_person: true };
    await store.approvals.putPolicy(cluster, policy, { epoch });
    await store.approvals.request(cluster, [pendingApproval], { by: 'timer', expireAfterHours: 24, epoch });

    const startWorkflowOperation = new WithStartWorkflowOperation<typeof clusterWorkflow>('clusterWorkflow', {
      workflowId: clusterWorkflowId(cluster),
      workflowIdConflictPolicy: 'USE_EXISTING',
      taskQueue: cluster,
      args: [{ cluster }],
    });
    await otto.client.workflow.executeUpdateWithStart(requestReconcile, {
      args: [{ requestedBy: 'anna', because: 'a test' }],
      startWorkflowOperation,
    });
    await expect.poll(() => scripted.looks[0]?.requestedBy, { timeout: 60_000 }).toBe('otto');

    const approveAs = ({ client }: { client: Client }, by: string) =>
      client.workflow
        .getHandle(clusterWorkflowId(cluster))
        .executeUpdate(approve, { args: [{ fingerprint: pendingApproval.fingerprint, by }] })
        .then(() => 'approved', explainFailure);
    expect(await approveAs(otto, 'anna')).toContain('otto can’t approve this change: otto asked for it');
    expect(await approveAs(anna, 'somebody')).toBe('approved');
    const [{ answer } = {}] = await store.approvals.list(cluster);
    expect(answer).toMatchObject({ answer: 'approved', by: 'anna' });

    const workflowId = rebootWorkflowId(cluster, 'w-1');
    const input = { cluster, node: 'w-1', by: 'anna' };
    await otto.client.workflow.execute('rebootNode', { workflowId, taskQueue: cluster, args: [input] });
    expect(reboots).toEqual(['otto']);
  });
});

test('a scheduled inventory run is not attributed to the person who created the schedule', async () => {
  const inputs: unknown[] = [];
  const run: InventoryRun = { at: '2026-01-01T00:00:00Z', outcome: 'unchanged', machines: 1, reasons: [] };
  const applyInventory: Activities['applyInventory'] = async (input) => {
    inputs.push(input);
    return { run, stories: [], webhooks: [] };
  };
  await withTestCluster(cluster, scriptActivities({ overrides: { applyInventory } }), async () => {
    const { client } = await login('ada', 'administrator');
    const schedule = client.schedule.getHandle(inventoryWorkflowId(cluster));
    await ensureInventorySchedule(client, { cluster, everyMinutes: 1440 });
    await schedule.trigger();
    await expect.poll(() => inputs, { timeout: 60_000 }).toEqual([{ cluster }]);
    await schedule.delete();
    const workflowId = inventoryWorkflowId(cluster);
    await client.workflow.execute('applyInventory', { workflowId, taskQueue: cluster, args: [{ cluster }] });
    expect(inputs.at(-1), 'a run that Ada starts by hand is attributed to Ada').toEqual({ cluster, by: 'ada' });
  });
});
