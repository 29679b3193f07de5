import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { followSigningRequests } from '../../activities/certificates/follow-signing-requests.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { createServerPool } from '../../activities/kubernetes/servers.ts';
import { requestsPath } from '../../activities/certificates/signing-requests.ts';
import { declaration, issueAdmin, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { makeCsr } from '../fixtures/csr.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

const kubernetes = createKubernetes();
const pool = createServerPool();
let etcd: TestEtcd;
let first: TestApiServer;
let second: TestApiServer;
let credentials: ClientCredentials;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  credentials = await issueAdmin(etcd);
  first = await startApiServer(etcd);
  second = await startApiServer(etcd);
});
afterAll(async () => {
  await Promise.all([first?.stop(), second?.stop()]);
  await etcd?.down();
});

const servers = () => ({ cluster: 'demo', addresses: [first.address, second.address], credentials });
const clientSigner = 'kubernetes.io/kube-apiserver-client';

interface RequestOptions {
  name: string;
  signer?: string;
  /** A person's decision on the request; absent if nobody has decided yet. */
  decision?: 'Approved' | 'Denied';
}

async function createRequest({ name, signer = clientSigner, decision }: RequestOptions): Promise<void> {
  const spec = { request: Buffer.from(makeCsr('/O=viewers/CN=alice')).toString('base64'), signerName: signer };
  const object = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', metadata: { name } };
  await pool.call(servers(), 'a request', ({ send }) =>
    send({
      method: 'POST',
      path: requestsPath,
      body: { ...object, spec: { ...spec, usages: ['client auth'], expirationSeconds: 3600 } },
    }),
  );
  if (decision === undefined) return;
  const conditions = [{ type: decision, status: 'True', reason: 'Test', message: 'by a test' }];
  await pool.call(servers(), 'a decision', ({ send }) =>
    send({
      method: 'PATCH',
      path: `${requestsPath}/${name}/approval`,
      contentType: 'application/merge-patch+json',
      body: { status: { conditions } },
    }),
  );
}

async function approvedRequests(): Promise<unknown> {
  const observation = await kubernetes.observe({ declaration, addresses: servers().addresses, credentials });
  if (observation.state !== 'observed') throw new Error(observation.because);
  return observation.approvedRequests;
}

async function readOpenRequest(name: string) {
  const open = await kubernetes.readUnsignedRequest({ ...servers(), name });
  if (open === undefined) throw new Error(`${name} is not open`);
  return open;
}

const getRequest = (name: string) =>
  pool.call(servers(), 'a read', ({ send }) => send({ method: 'GET', path: `${requestsPath}/${name}` }));

describe('signing requests that await a certificate', () => {
  test('only approved requests for Kubernetes’ built-in signers await a certificate', async () => {
    expect(await approvedRequests()).toBeUndefined();
    await createRequest({ name: 'nobody-said-anything' });
    await createRequest({ name: 'denied', decision: 'Denied' });
    await createRequest({ name: 'of-another-signer', signer: 'example.com/own', decision: 'Approved' });
    await createRequest({ name: 'approved', decision: 'Approved' });
    expect(await approvedRequests()).toEqual([{ name: 'approved', signer: clientSigner }]);
    for (const name of ['nobody-said-anything', 'denied', 'of-another-signer', 'never-there'])
      expect(await kubernetes.readUnsignedRequest({ ...servers(), name })).toBeUndefined();
    expect((await readOpenRequest('approved')).contents).toMatchObject({
      state: 'readable',
      request: { signer: clientSigner, commonName: 'alice', organizations: ['viewers'], expirationSeconds: 3600 },
    });
  });

  test('a request that has its certificate no longer awaits one, and cannot be answered again', async () => {
    const open = await readOpenRequest('approved');
    const { certificate } = credentials;
    await kubernetes.answerRequest({ ...servers(), open, answer: { certificate } });
    expect(await approvedRequests()).toBeUndefined();
    const late = kubernetes.answerRequest({ ...servers(), open, answer: { failed: 'too late' } });
    expect(await codeOf(late)).toBe('KubernetesRefused');
    const status = { certificate: Buffer.from(certificate).toString('base64'), conditions: [{ type: 'Approved' }] };
    expect(await getRequest('approved')).toMatchObject({ status });
  });

  test('a failed request no longer awaits a certificate, and its status gives the reason', async () => {
    await createRequest({ name: 'bad', decision: 'Approved' });
    await kubernetes.answerRequest({ ...servers(), open: await readOpenRequest('bad'), answer: { failed: 'no' } });
    expect(await approvedRequests()).toBeUndefined();
    const failed = { type: 'Failed', status: 'True', reason: 'SignerValidationFailure', message: 'no' };
    expect(await getRequest('bad')).toMatchObject({ status: { conditions: [{ type: 'Approved' }, failed] } });
  });
});

test('the watch reports requests that are approved before it starts, while it runs, and after an API server stops', async () => {
  const alarmWaiters = new Map<string, () => void>();
  const alarmFor = (name: string) =>
    new Promise<void>((resolve) =>
      alarmWaiters.set(`CertificateSigningRequest ${name} awaits its certificate`, resolve),
    );
  const controller = new AbortController();
  const before = alarmFor('before');
  await createRequest({ name: 'before', decision: 'Approved' });
  const following = followSigningRequests({
    servers: async () => servers(),
    alarms: { raise: ({ because }) => alarmWaiters.get(because)?.() },
    signal: controller.signal,
  });
  await before;
  const now = alarmFor('now');
  await createRequest({ name: 'now', decision: 'Approved' });
  await now;
  const later = alarmFor('later');
  await first.stop();
  await createRequest({ name: 'later', decision: 'Approved' });
  await later;
  controller.abort();
  await following;
});
