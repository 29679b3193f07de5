import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { makeCsr } from '../../fixtures/csr.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { printMeasurement, kubectl, lab, formatSeconds, until } from '../support/harness.ts';

interface SigningRequest {
  status: { certificate?: string; conditions?: { type: string; message: string }[] };
}

interface CsrOptions {
  name: string;
  subject: string;
  signer: string;
  usages: string[];
}

const requests = ['e2e-alice', 'e2e-server', 'e2e-other-signer'];
const [aliceCsr = '', serverCsr = '', otherSignerCsr = ''] = requests;
const key = join(lab.paths.directory, 'alice.key');
const certificate = join(lab.paths.directory, 'alice.crt');

/** Creates a CertificateSigningRequest and approves it, as a person would. */
async function createAndApprove({ name, subject, signer, usages }: CsrOptions): Promise<void> {
  const request = Buffer.from(makeCsr(subject, '-keyout', key)).toString('base64');
  const spec = { request, signerName: signer, usages, expirationSeconds: 3600 };
  const kind = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' };
  const created = await lab.run(
    'kubectl',
    ['create', '-f', '-'],
    JSON.stringify({ ...kind, metadata: { name }, spec }),
  );
  expect(created.stderr).toBe('');
  await kubectl('certificate', 'approve', name);
}

const csrStatus = async (name: string): Promise<SigningRequest['status']> =>
  fromJson<SigningRequest>(await kubectl('get', 'csr', name, '--output', 'json')).status;

const clean = async () => {
  await kubectl('delete', 'csr', ...requests, '--ignore-not-found');
  await kubectl('delete', 'clusterrolebinding', 'e2e-viewers', '--ignore-not-found');
  for (const file of [key, certificate]) rmSync(file, { force: true });
};

describe('kubectl certificate approve', () => {
  beforeAll(ensureCluster);
  beforeEach(clean);
  afterAll(clean);

  test('the certificate is issued, and gives kubectl the permissions of the certificate’s group', async () => {
    const signer = 'kubernetes.io/kube-apiserver-client';
    await createAndApprove({ name: aliceCsr, subject: '/O=e2e-viewers/CN=alice', signer, usages: ['client auth'] });
    const approvedAt = performance.now();
    const issued = await until('the certificate', async () => (await csrStatus(aliceCsr)).certificate, { seconds: 60 });
    printMeasurement('from the approval to the certificate', formatSeconds(performance.now() - approvedAt));
    writeFileSync(certificate, Buffer.from(issued, 'base64'));

    const kubeconfig = readFileSync(lab.paths.kubeconfig, 'utf8');
    const withAliceCertificate = kubeconfig.replace(
      /client-certificate-data: .*/u,
      `client-certificate: ${certificate}`,
    );
    const file = join(lab.paths.directory, 'alice.kubeconfig');
    writeFileSync(file, withAliceCertificate.replace(/client-key-data: .*/u, `client-key: ${key}`), { mode: 0o600 });
    const asAlice = (...args: string[]) => lab.run('kubectl', ['--kubeconfig', file, ...args]);
    expect((await asAlice('auth', 'whoami')).stdout).toMatch(/Username\s+alice\n.*e2e-viewers/u);
    expect((await asAlice('get', 'nodes')).stderr).toContain('cannot list resource "nodes"');
    await kubectl('create', 'clusterrolebinding', 'e2e-viewers', '--clusterrole=view', '--group=e2e-viewers');
    const canListPods = async () => (await asAlice('get', 'pods', '--namespace=kube-system')).code === 0 || undefined;
    await until('alice may list pods', canListPods, { seconds: 30 });
    expect((await asAlice('delete', 'namespace', 'default')).stderr).toContain('cannot delete resource "namespaces"');
    rmSync(file);
  });

  test('a request that breaks its signer’s rule is marked Failed, naming the rule; other signers’ requests are ignored', async () => {
    const usages = ['server auth', 'digital signature'];
    await createAndApprove({ name: otherSignerCsr, subject: '/CN=web', signer: 'example.com/own', usages });
    await createAndApprove({ name: serverCsr, subject: '/CN=web', signer: 'kubernetes.io/kubelet-serving', usages });
    const failed = async () => (await csrStatus(serverCsr)).conditions?.find(({ type }) => type === 'Failed');
    const { message } = await until('the condition Failed', failed, { seconds: 60 });
    expect(message).toContain('"system:nodes" alone');
    expect(await csrStatus(serverCsr)).not.toHaveProperty('certificate');
    expect(await csrStatus(otherSignerCsr)).toEqual({ conditions: [expect.objectContaining({ type: 'Approved' })] });
  });
});
