import { X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { readCsr } from '../../activities/certificates/read-csr.ts';
import type { SigningRequest } from '../../cluster/certificates/signing-request.ts';
import { CkeError } from '../../cluster/errors.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { makeCsr } from '../fixtures/csr.ts';
import { startVault, type TestVault } from './vault-server.ts';

let server: TestVault;
let vault: Vault;
let appRole: AppRoleCredentials;

beforeAll(async () => {
  server = await startVault();
  const connection = { addresses: [server.address], caFile: server.caFile, timeoutMilliseconds: 60_000 };
  appRole = (await initialiseCluster({ ...connection, token: server.rootToken, cluster: 'alpha' })).credentials;
  vault = createVault({ ...connection, credentials: async () => appRole });
});
afterAll(() => server.stop());

const hourSeconds = 3600;

async function sign(csr: string, spec: Pick<SigningRequest, 'signer' | 'usages'>, seconds = hourSeconds) {
  const { publicKey, ...contents } = readCsr(csr);
  const certificate = await vault.sign({
    cluster: 'alpha',
    request: { ...spec, ...contents },
    csr,
    publicKey,
    seconds,
  });
  return new X509Certificate(certificate);
}

const clientSpec = { signer: 'kubernetes.io/kube-apiserver-client', usages: ['client auth'] };
const clientAuth = '1.3.6.1.5.5.7.3.2';
const serverAuth = '1.3.6.1.5.5.7.3.1';

describe('a signed certificate contains what was requested and approved', () => {
  test('a person’s certificate has the requested subject, names and key, and expires in an hour', async () => {
    const names = 'subjectAltName=DNS:*.a.b,IP:2001:db8::1,email:a@b.c,URI:spiffe://x/y';
    const leaf = await sign(makeCsr('/C=JP/O=viewers/O=dev/OU=x/CN=alice smith', '-addext', names), clientSpec);
    expect(leaf.subject.split(/\n| \+ /u).sort()).toEqual(['C=JP', 'CN=alice smith', 'O=dev', 'O=viewers', 'OU=x']);
    expect(leaf.subjectAltName).toBe('DNS:*.a.b, email:a@b.c, IP Address:2001:DB8:0:0:0:0:0:1, URI:spiffe://x/y');
    expect(leaf.keyUsage).toEqual([clientAuth]);
    const minutes = (leaf.validToDate.getTime() - Date.now()) / 60_000;
    expect(minutes).toBeGreaterThan(50);
    expect(minutes).toBeLessThanOrEqual(60);
  });

  test('a request for a code-signing CA yields only an API client certificate', async () => {
    const extensions = ['basicConstraints=critical,CA:TRUE', 'keyUsage=keyCertSign', 'extendedKeyUsage=codeSigning'];
    const leaf = await sign(makeCsr('/CN=eve', ...extensions.flatMap((one) => ['-addext', one])), clientSpec);
    expect([leaf.ca, leaf.keyUsage]).toEqual([false, [clientAuth]]);
  });

  test('a kubelet’s serving certificate is signed for an RSA key', async () => {
    const csr = makeCsr('/O=system:nodes/CN=system:node:w', '-newkey', 'rsa:2048', '-addext', 'subjectAltName=DNS:w');
    const usages = ['server auth', 'digital signature', 'key encipherment'];
    const leaf = await sign(csr, { signer: 'kubernetes.io/kubelet-serving', usages });
    expect([leaf.keyUsage, leaf.subjectAltName]).toEqual([[serverAuth], 'DNS:w']);
  });

  test.each([
    ['cke:administrators', 'cannot be granted through a CertificateSigningRequest'],
    ['cke:administrators-eu', 'cannot be granted through a CertificateSigningRequest'],
    ['a, b', 'whose name has a comma'],
  ])('the group %s is refused permanently', async (group, because) => {
    const refused = sign(makeCsr(`/O=${group}/CN=eve`), clientSpec);
    await expect(refused).rejects.toMatchObject({
      complaint: { code: 'VaultFailed', remedy: 'never', message: expect.stringContaining(because) as string },
    });
  });

  test('an RSA key that is too short is refused permanently, with Vault’s error message', async () => {
    const refused = sign(makeCsr('/CN=alice', '-newkey', 'rsa:1024'), clientSpec);
    const error: unknown = await refused.catch((thrown: unknown) => thrown);
    expect(error instanceof CkeError && error.complaint).toMatchObject({
      code: 'VaultFailed',
      remedy: 'never',
      got: expect.stringContaining('2048'),
    });
  });
});

test('the Temporal worker’s AppRole may not call sign/ with a PKI role that is meant for issue/', async () => {
  const body = { role_id: appRole.roleId, secret_id: appRole.secretId };
  const shape = z.object({ auth: z.object({ client_token: z.string() }) });
  const { auth } = await server.operator.write({ path: 'auth/approle/login', body, shape });
  const path = 'cke/alpha/ca-kubernetes/sign/admin';
  const call = server.operator.write({ path, token: auth.client_token, body: { csr: 'x' }, shape: z.unknown() });
  expect(await codeOf(call)).toBe('VaultDenied');
});

test('with the policy of an older release, the error names the command that widens the policy', async () => {
  const path = 'sys/policies/acl/cke-alpha';
  const shape = z.object({ data: z.object({ policy: z.string() }) });
  const stored = await server.operator.read({ path, token: server.rootToken, shape });
  const olderPolicy = stored?.data.policy.replace(/path "[^"]*\/sign\/[^"]*" \{.*?\n\}\n/su, '') ?? '';
  expect(olderPolicy).not.toBe(stored?.data.policy);
  const write = (policy: string) =>
    server.operator.write({ path, token: server.rootToken, body: { policy }, shape: z.unknown() });
  await write(olderPolicy);
  const error: unknown = await sign(makeCsr('/CN=alice'), clientSpec).catch((thrown: unknown) => thrown);
  expect(error instanceof CkeError && error.complaint).toMatchObject({
    code: 'VaultDenied',
    fix: 'cke-client init alpha',
  });
  const connection = { addresses: [server.address], caFile: server.caFile, timeoutMilliseconds: 60_000 };
  await initialiseCluster({ ...connection, token: server.rootToken, cluster: 'alpha', credentials: appRole });
  expect((await sign(makeCsr('/CN=alice'), clientSpec)).subject).toBe('CN=alice');
});
