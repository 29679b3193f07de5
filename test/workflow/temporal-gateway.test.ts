import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client as GrpcClient, credentials, status } from '@grpc/grpc-js';
import { type Client, Connection } from '@temporalio/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { explainFailure } from '../../client/cli/failure.ts';
import { approve } from '../../workflows/contracts.ts';
import { createAuthority, type TestAuthority } from '../fixtures/etcd-certificates.ts';
import { startGateway, type TestGateway } from './gateway.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-temporal-gateway-'));
const roles: Record<string, PersonRole> = {
  vera: 'viewer',
  anna: 'approver',
  otto: 'operator',
  ada: 'administrator',
};
let authority: TestAuthority;
let gateway: TestGateway;

beforeAll(async () => {
  authority = await createAuthority(directory);
  gateway = await startGateway(authority, async (person) => roles[person]);
});
afterAll(async () => {
  await gateway?.close();
  rmSync(directory, { recursive: true });
});

const clientOf = (person: string): Promise<Client> => gateway.clientOf(person);

/** Tries to start a workflow, and returns `started` or the refusal message. */
async function tryStart(client: Client, type: string, workflowId: string): Promise<string> {
  try {
    const handle = await client.workflow.start(type, { workflowId, taskQueue: 'nobody', args: [{}] });
    await handle.describe();
    await handle.terminate();
    return 'started';
  } catch (error) {
    return explainFailure(error);
  }
}

const refused = (person: string) =>
  expect.stringContaining(`${person} has the role ${roles[person]}, which does not allow this`);

test('a viewer may observe a cluster and plan from its inventory, but may start nothing else', async () => {
  const client = await clientOf('vera');
  expect(await tryStart(client, 'observeWorkflow', 'cluster/gate/observe/0123abcd')).toBe('started');
  expect(await tryStart(client, 'replaceNode', 'cluster/gate/replace/worker-1')).toEqual(refused('vera'));
  expect(await tryStart(client, 'replaceNode', 'cluster/gate/observe/0123abcd')).toEqual(refused('vera'));
  const planId = 'cluster/gate/inventory/plan/0123abcd';
  expect(await tryStart(client, 'planFromInventory', planId)).toBe('started');
  expect(
    await tryStart(client, 'planFromTemplate', planId),
    'a viewer’s template could run any command on the manager',
  ).toEqual(refused('vera'));
  expect(
    await tryStart(client, 'observeWorkflow', 'cluster/gate/operation'),
    'using this workflow id would block operations',
  ).toEqual(refused('vera'));
  const approving = client.workflow
    .getHandle('cluster/gate')
    .executeUpdate(approve, { args: [{ id: 'x', by: 'vera' }] as never });
  expect(await approving.catch(explainFailure)).toEqual(refused('vera'));
});

test('an approver may answer approval requests, but may not replace a node', async () => {
  const client = await clientOf('anna');
  const approving = client.workflow
    .getHandle('cluster/gate')
    .executeUpdate(approve, { args: [{ id: 'x', by: 'anna' }] as never });
  expect(await approving.catch(explainFailure)).toContain('nothing has been reconciled under this name yet');
  expect(await tryStart(client, 'replaceNode', 'cluster/gate/replace/worker-1')).toEqual(refused('anna'));
});

test('an operator may change a cluster, but only an administrator may destroy it', async () => {
  const client = await clientOf('otto');
  expect(await tryStart(client, 'replaceNode', 'cluster/gate/replace/worker-1')).toBe('started');
  expect(await tryStart(client, 'planFromTemplate', 'cluster/gate/inventory/plan/0123abce')).toBe('started');
  expect(await tryStart(client, 'destroyCluster', 'cluster/gate/destroy')).toEqual(refused('otto'));
  expect(await tryStart(client, 'batch', 'cluster/gate/batch'), 'a batch would bypass approvals').toEqual(
    refused('otto'),
  );
  const action = { type: 'startWorkflow', workflowType: 'destroyCluster', taskQueue: 'nobody', args: [] } as const;
  const scheduling = client.schedule.create({ scheduleId: 'gate', spec: {}, action });
  expect(await scheduling.then(String, explainFailure)).toEqual(refused('otto'));
  expect(await tryStart(await clientOf('ada'), 'destroyCluster', 'cluster/gate/destroy')).toBe('started');
});

test('a malformed request is refused, and the next request is still answered', async () => {
  const client = await clientOf('vera');
  const { ca, certificate, privateKey } = authority.credentials('vera');
  const channelCredentials = credentials.createSsl(...[ca, privateKey, certificate].map((text) => Buffer.from(text)));
  const raw = new GrpcClient(gateway.address, channelCredentials);
  const path = '/temporal.api.workflowservice.v1.WorkflowService/StartWorkflowExecution';
  const identity = (bytes: Buffer) => bytes;
  const statusCode = await new Promise((resolve) => {
    raw.makeUnaryRequest(path, identity, identity, Buffer.from([0x0a, 0xff, 0xff]), (error) => resolve(error?.code));
  });
  raw.close();
  expect(statusCode).toBe(status.UNAVAILABLE);
  expect(await tryStart(client, 'observeWorkflow', 'cluster/gate/observe/0123abce')).toBe('started');
});

test('a person whose login was revoked is refused, and a client without a certificate can’t connect', async () => {
  expect(await clientOf('eve').then(String, explainFailure)).toContain('the manager does not know eve');
  const tlsWithoutClientCert = { serverRootCACertificate: Buffer.from(authority.credentials('temporal').ca) };
  const { address } = gateway;
  await expect(Connection.connect({ address, tls: tlsWithoutClientCert, connectTimeout: 2000 })).rejects.toThrow();
});
