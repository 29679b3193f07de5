import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { listCore } from '../../activities/kubernetes/core.ts';
import { createServerPool } from '../../activities/kubernetes/servers.ts';
import { requestsPath } from '../../activities/certificates/signing-requests.ts';
import { signingActivities } from '../../activities/certificates/signing-steps.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { declaration, issueAdmin, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { makeCsr } from '../fixtures/csr.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';
import { startVault, type TestVault } from './vault-server.ts';

const cluster = declaration.name;
const kubernetes = createKubernetes();
const pool = createServerPool();
const directory = mkdtempSync(join(tmpdir(), 'cke-signed-'));
let vaultServer: TestVault;
let vault: Vault;
let etcd: TestEtcd;
let api: TestApiServer;
let admin: ClientCredentials;

beforeAll(async () => {
  vaultServer = await startVault();
  const connection = { addresses: [vaultServer.address], caFile: vaultServer.caFile, timeoutMilliseconds: 60_000 };
  const { credentials } = await initialiseCluster({ ...connection, token: vaultServer.rootToken, cluster });
  vault = createVault({ ...connection, credentials: async () => credentials });
  etcd = await startTestEtcd(1);
  admin = await issueAdmin(etcd);
  // The API server trusts Vault's client CA in addition to the fixture's CA.
  const bundle = etcd.authority.file('ca.crt');
  writeFileSync(
    bundle,
    readFileSync(bundle, 'utf8') + (await vault.authorityBundle({ cluster, authority: 'kubernetes' })),
  );
  api = await startApiServer(etcd);
});
afterAll(async () => {
  await api?.stop();
  await etcd?.down();
  await vaultServer?.stop();
  rmSync(directory, { recursive: true });
});

test('the API server authenticates a user by a certificate signed for a CSR, and grants only the rights of the user’s groups', async () => {
  const servers = { cluster, addresses: [api.address], credentials: admin };
  const key = join(directory, 'alice.key');
  const request = Buffer.from(makeCsr('/O=viewers/O=dev/CN=alice', '-keyout', key)).toString('base64');
  const spec = { request, signerName: 'kubernetes.io/kube-apiserver-client', usages: ['client auth'] };
  const csr = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest', metadata: { name: 'alice' } };
  await pool.call(servers, 'a request', ({ send }) =>
    send({ method: 'POST', path: requestsPath, body: { ...csr, spec } }),
  );
  const conditions = [{ type: 'Approved', status: 'True', reason: 'Test', message: 'by a test' }];
  const contentType = 'application/merge-patch+json';
  const path = `${requestsPath}/alice`;
  await pool.call(servers, 'an approval', ({ send }) =>
    send({ method: 'PATCH', path: `${path}/approval`, contentType, body: { status: { conditions } } }),
  );

  const activities = signingActivities({
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    fence: { mayAct: async () => undefined },
    kubernetes: {
      readUnsignedRequest: (input) => kubernetes.readUnsignedRequest({ ...input, ...servers }),
      answerRequest: (input) => kubernetes.answerRequest({ ...input, ...servers }),
    },
    credentials: { kubernetes: async () => admin } as never,
    vault,
  });
  await activities.signRequests({ cluster, revision: 1, epoch: 1, names: ['alice'] });

  const signed = await pool.call(servers, 'reading the request', ({ send }) => send({ method: 'GET', path }));
  const { certificate } = (signed as { status: { certificate: string } }).status;
  const alice = {
    ca: admin.ca,
    certificate: Buffer.from(certificate, 'base64').toString(),
    privateKey: readFileSync(key, 'utf8'),
  };
  const asAlice = { ...servers, cluster: 'as-alice', credentials: alice };
  const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' };
  const whoami = await pool.call(asAlice, 'whoami', ({ send }) =>
    send({ method: 'POST', path: '/apis/authentication.k8s.io/v1/selfsubjectreviews', body: review }),
  );
  expect(whoami).toMatchObject({
    status: { userInfo: { username: 'alice', groups: expect.arrayContaining(['viewers', 'dev']) } },
  });
  expect(await codeOf(pool.call(asAlice, 'listing nodes', (client) => listCore(client, 'nodes')))).toBe(
    'KubernetesRefused',
  );
});
