import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { missingRightsWarning } from '../../client/access/kubeconfig.ts';
import { administratorsBinding } from '../../cluster/resources/built-in/built-in-objects.ts';
import { issueAdmin, startApiServer, type TestApiServer } from '../fixtures/api-server.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

const kubernetes = createKubernetes();
let etcd: TestEtcd;
let server: TestApiServer;
let mastersCredentials: ClientCredentials;
let administratorCredentials: ClientCredentials;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  mastersCredentials = await issueAdmin(etcd);
  server = await startApiServer(etcd);
  await etcd.authority.issue({ name: 'ada', commonName: 'ada/O=cke:administrators', addresses: [] });
  administratorCredentials = etcd.authority.credentials('ada');
});
afterAll(async () => {
  await server?.stop();
  await etcd?.down();
});

const url = () => `https://${server.address}:6443`;

test('a kubeconfig of cke:administrators has the rights that its binding gives, and no others', async () => {
  const servers = { cluster: 'demo', addresses: [server.address], credentials: mastersCredentials };
  const [object] = administratorsBinding({ defaults: 2 });
  if (object === undefined) throw new Error('version 2 of the defaults has no binding');

  expect(await missingRightsWarning(url(), administratorCredentials)).toContain(
    'ClusterRoleBinding cke:administrators is missing',
  );
  await kubernetes.apply({ ...servers, object });
  await expect.poll(() => missingRightsWarning(url(), administratorCredentials), { timeout: 10_000 }).toBeUndefined();
  await kubernetes.apply({ ...servers, object: { ...object, subjects: [] } });
  await expect
    .poll(() => missingRightsWarning(url(), administratorCredentials), { timeout: 10_000 })
    .toContain('or names other groups');
});

test('no missing rights are reported if no API server answers', async () => {
  expect(await missingRightsWarning('https://127.9.9.9:6443', administratorCredentials)).toBeUndefined();
});
