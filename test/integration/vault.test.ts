import { createPrivateKey, createPublicKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { chmodSync } from 'node:fs';
import { connect, createServer, checkServerIdentity } from 'node:tls';
import { inspect } from 'node:util';
import { parse } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { readAppRoleCredentials, writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster, sshKeyState } from '../../activities/vault/initialise.ts';
import type { InitialiseOptions } from '../../activities/vault/initialise.ts';
import { rolesWrittenByInit } from '../../activities/certificates/vault/roles.ts';
import { createVault } from '../../activities/vault/vault.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { authorities, certificateKinds } from '../../cluster/certificates/certificate.ts';
import type { CertificateRequest } from '../../cluster/certificates/certificate.ts';
import { CkeError } from '../../cluster/errors.ts';
import { requestForKind } from './vault-requests.ts';
import { startVault } from './vault-server.ts';
import type { TestVault } from './vault-server.ts';

const sshPrivateKey = generateKeyPairSync('rsa', { modulusLength: 2048 })
  .privateKey.export({ type: 'pkcs1', format: 'pem' })
  .toString();
const anything = z.unknown();
const listing = z.object({ data: z.object({ keys: z.array(z.string()) }) });

let server: TestVault;
let vault: Vault;
const credentialsByCluster = new Map<string, AppRoleCredentials>();

beforeAll(async () => {
  server = await startVault();
  vault = createVault({ addresses: [server.address], caFile: server.caFile, credentials });
  for (const cluster of ['alpha', 'beta']) {
    credentialsByCluster.set(
      cluster,
      (await initialise({ cluster, sshPrivateKey, kmsFrom: ['10.0.0.0/24'] })).credentials,
    );
  }
});

afterAll(() => server.stop());

async function credentials(cluster: string): Promise<AppRoleCredentials> {
  return credentialsByCluster.get(cluster) ?? { roleId: 'unknown-role', secretId: 'unknown-secret' };
}

function initialise(
  options: Pick<InitialiseOptions, 'cluster' | 'sshPrivateKey' | 'credentials' | 'kmsFrom'> & { token?: string },
) {
  return initialiseCluster({ addresses: [server.address], caFile: server.caFile, token: server.rootToken, ...options });
}

/** Returns the complaint (structured error) of a failing call, after checking that the error contains no secret. */
async function complaintOf(call: Promise<unknown>) {
  const error = await call.then(
    () => new Error('it did not fail'),
    (reason: unknown) => reason,
  );
  const text = inspect(error, { depth: 20, showHidden: true });
  const secrets = [
    server.rootToken,
    ...[...credentialsByCluster.values()].map(({ secretId }) => secretId),
    'PRIVATE KEY',
    'hvs.',
  ];
  expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
  if (!(error instanceof CkeError)) throw error;
  return error.complaint;
}

describe('init', () => {
  test('a second init changes nothing and keeps the secret-id', async () => {
    const before = credentialsByCluster.get('alpha');
    const second = await initialise({ cluster: 'alpha', sshPrivateKey, credentials: before });
    expect(second).toMatchObject({ credentials: before, secretId: 'kept', changes: [] });
  });

  test('credentials that Vault does not accept are replaced', async () => {
    const invalid = { roleId: credentialsByCluster.get('beta')?.roleId ?? '', secretId: 'never-made-by-vault' };
    const second = await initialise({ cluster: 'beta', credentials: invalid });
    expect(second.secretId).toBe('new');
    expect(second.changes).toEqual(['created a secret-id for the AppRole cke-beta']);
  });

  test('reports whether the SSH key is still missing', async () => {
    const options = { addresses: [server.address], caFile: server.caFile, token: server.rootToken, cluster: 'gamma' };
    expect(await sshKeyState(options)).toBe('missing');
    await initialise({ cluster: 'gamma', sshPrivateKey });
    expect(await sshKeyState(options)).toBe('stored');
  });

  test('a policy that somebody changed is restored', async () => {
    const body = { policy: 'path "*" { capabilities = ["sudo"] }' };
    await server.operator.write({ path: 'sys/policies/acl/cke-beta', token: server.rootToken, body, shape: anything });
    const repaired = await initialise({ cluster: 'beta', credentials: credentialsByCluster.get('beta') });
    expect(repaired.changes).toEqual(['wrote the policy cke-beta']);
  });

  test('each authority has one root CA that is valid for ten years', async () => {
    for (const authority of authorities) {
      const bundle = await vault.authorityBundle({ cluster: 'alpha', authority });
      const root = new X509Certificate(bundle);
      expect(bundle.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
      expect(root.ca).toBe(true);
      expect(root.subject).toBe(`CN=alpha ${authority} CA`);
      expect(root.validToDate.getTime() - Date.now()).toBeGreaterThan(3649 * 86_400_000);
      expect(Date.now() - root.validFromDate.getTime()).toBeGreaterThan(299_000);
    }
  });

  test.each([
    ['a token that Vault does not know', { token: 'hvs.wrong' }, 'VaultDenied', /VAULT_TOKEN/],
    ['an invalid SSH key', { sshPrivateKey: 'no key' }, 'InvalidRequest', /ssh-keygen/],
    ['a name with a slash', { cluster: 'a/b' }, 'InvalidRequest', undefined],
  ])('init with %s fails with a helpful error', async (_, options, code, fix) => {
    const complaint = await complaintOf(initialise({ cluster: 'alpha', ...options }));
    expect(complaint.code).toBe(code);
    if (fix !== undefined) expect(complaint.fix).toMatch(fix);
  });
});

describe('certificates', () => {
  test.each(certificateKinds)('the %s certificate is issued as requested, by the right CA', async (kind) => {
    const request = requestForKind(kind);
    const { certificate, privateKey, issued } = await vault.issue({ cluster: 'alpha', request });
    const leaf = new X509Certificate(certificate);
    const root = new X509Certificate(await vault.authorityBundle({ cluster: 'alpha', authority: request.authority }));
    expect(leaf.verify(root.publicKey)).toBe(true);
    expect(leaf.checkIssued(root)).toBe(true);
    expect(leaf.checkPrivateKey(createPrivateKey(privateKey))).toBe(true);
    expect(certificate.match(/BEGIN CERTIFICATE/g)).toHaveLength(1);
    expect(leaf.publicKey.asymmetricKeyDetails?.namedCurve).toBe('prime256v1');
    expect(leaf.subject.split('\n').sort()).toEqual(
      [...request.organizations.map((name) => `O=${name}`), `CN=${request.commonName}`].sort(),
    );
    const names = [
      ...request.dnsNames.map((name) => `DNS:${name}`),
      ...request.ipAddresses.map((ip) => `IP Address:${ip}`),
    ];
    expect((leaf.subjectAltName ?? '').split(', ').filter(Boolean).sort()).toEqual(names.sort());
    const usages = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' };
    expect([...leaf.keyUsage].sort()).toEqual(request.usages.map((usage) => usages[usage]).sort());
    const lifetimeHours = (leaf.validToDate.getTime() - Date.now()) / 3_600_000;
    expect(lifetimeHours).toBeCloseTo(request.lifetimeHours, 0);
    expect(Date.now() - leaf.validFromDate.getTime()).toBeGreaterThan(299_000);
    expect(issued).toMatchObject({
      kind,
      notAfter: leaf.validToDate.toISOString(),
      notBefore: leaf.validFromDate.toISOString(),
    });
  });

  test('the reported serial is the serial under which Vault stores the certificate', async () => {
    const { issued, certificate } = await vault.issue({ cluster: 'alpha', request: requestForKind('kubelet') });
    const path = `cke/alpha/ca-kubernetes/cert/${issued.serial.replaceAll(':', '-')}`;
    const shape = z.object({ data: z.object({ certificate: z.string() }) });
    const stored = await server.operator.read({ path, token: server.rootToken, shape });
    expect(stored?.data.certificate.trim()).toBe(certificate.trim());
  });

  test('short-lived certificates are not stored in Vault', async () => {
    const { issued } = await vault.issue({ cluster: 'alpha', request: requestForKind('admin') });
    const path = 'cke/alpha/ca-kubernetes/certs';
    const stored = await server.operator.list({ path, token: server.rootToken, shape: listing });
    expect(stored?.data.keys).not.toContain(issued.serial);
  });

  test.each([
    ['the name of a load balancer', 'k8s.example.com'],
    ['the address of a load balancer', '10.0.0.10'],
  ])('a handshake with an API server via %s verifies only after the declaration lists that host', async (_, host) => {
    const ca = await vault.authorityBundle({ cluster: 'alpha', authority: 'kubernetes' });
    const handshakeWith = async (request: CertificateRequest) => {
      const { certificate, privateKey } = await vault.issue({ cluster: 'alpha', request });
      return handshake({ cert: certificate, key: privateKey, ca, host });
    };
    expect(await handshakeWith(requestForKind('apiserver'))).toBe('ERR_TLS_CERT_ALTNAME_INVALID');
    expect(await handshakeWith(requestForKind('apiserver', { sans: ['k8s.example.com', '10.0.0.10'] }))).toBe(
      'verified',
    );
  });

  test('if a node’s address changes, its next certificate has the new address', async () => {
    const old = requestForKind('kubelet');
    await vault.issue({ cluster: 'alpha', request: old });
    const moved = { ...old, ipAddresses: ['127.0.0.1', 'fd00::11'], dnsNames: [...old.dnsNames, 'new.example.com'] };
    const leaf = new X509Certificate((await vault.issue({ cluster: 'alpha', request: moved })).certificate);
    expect(leaf.subjectAltName).toContain('FD00:0:0:0:0:0:0:11');
    expect(leaf.subjectAltName).toContain('new.example.com');
  });

  test.each([
    ['to allow more key usages', { server_flag: true }, 'usages: got client server, want client'],
    ['to shorten the lifetime', { max_ttl: 3600 }, 'it expires in 1.0 hours, want 720'],
    [
      'to allow only another name',
      { allowed_domains: ['elsewhere.example.com'] },
      'HTTP 400: common name system:kube-proxy',
    ],
    ['to set another group', { organization: ['system:masters'] }, 'organizations: got system:masters'],
  ])(
    'if somebody changes a PKI role %s, issuing a certificate fails until init restores the role',
    async (_, change, got) => {
      const input = { cluster: 'alpha', request: requestForKind('kube-proxy') };
      const { parameters } = rolesWrittenByInit.find(({ name }) => name === 'kube-proxy') ?? {};
      const path = 'cke/alpha/ca-kubernetes/roles/kube-proxy';
      const body = { ...parameters, ...change };
      await server.operator.write({ path, token: server.rootToken, body, shape: anything });
      const complaint = await complaintOf(vault.issue(input));
      expect(complaint).toMatchObject({ code: 'VaultFailed', fix: 'cke-client init alpha', remedy: 'retry' });
      expect(complaint.got).toContain(got);
      const repaired = await initialise({ cluster: 'alpha', credentials: credentialsByCluster.get('alpha') });
      expect(repaired.changes).toEqual(['wrote the PKI roles kube-proxy']);
      await vault.issue(input);
    },
  );

  test('a certificate can be issued with an email address as the user name, and with two groups', async () => {
    const request: CertificateRequest = {
      ...requestForKind('admin'),
      commonName: 'alice@example.com',
      organizations: ['ops', 'dev'],
    };
    const leaf = new X509Certificate((await vault.issue({ cluster: 'alpha', request })).certificate);
    expect(leaf.subject).toContain('CN=alice@example.com');
  });

  test('a request for a longer lifetime than Vault allows fails, and the error suggests cke-client init', async () => {
    const request = { ...requestForKind('scheduler'), lifetimeHours: 100_000 };
    const complaint = await complaintOf(vault.issue({ cluster: 'alpha', request }));
    expect(complaint.code).toBe('VaultFailed');
    expect(complaint.got).toMatch(/^it expires in 878[34]\.\d hours, want 100000$/);
    expect(complaint.fix).toBe('cke-client init alpha');
  });

  test('concurrent requests that share a Vault login get different certificates', async () => {
    const request = requestForKind('front-proxy');
    const pairs = await Promise.all(Array.from({ length: 20 }, () => vault.issue({ cluster: 'alpha', request })));
    expect(new Set(pairs.map(({ issued }) => issued.serial)).size).toBe(20);
  });
});

describe('secrets', () => {
  test('the SSH key given to init is returned for any node address', async () => {
    expect(await vault.sshPrivateKey({ cluster: 'alpha', address: '10.0.0.11' })).toBe(sshPrivateKey);
  });

  test('the service account keys form a matching pair, which is the same on each read', async () => {
    const [pair] = await vault.serviceAccountKeys({ cluster: 'alpha' });
    expect(createPublicKey(pair?.privateKey ?? '').export({ type: 'spki', format: 'pem' })).toBe(pair?.publicKey);
    expect(await vault.serviceAccountKeys({ cluster: 'alpha' })).toEqual([pair]);
    expect(await vault.serviceAccountKeys({ cluster: 'beta' })).not.toEqual([pair]);
  });

  test('the encryption configuration has a 32-byte key, followed by the identity provider', async () => {
    const shape = z.object({
      resources: z.tuple([
        z.object({ resources: z.tuple([z.literal('secrets')]), providers: z.array(z.record(z.string(), z.unknown())) }),
      ]),
    });
    const { resources } = shape.parse(parse(await vault.encryptionConfiguration({ cluster: 'alpha' })));
    const [first, second] = resources[0].providers;
    const keys = z.object({
      secretbox: z.object({ keys: z.array(z.object({ name: z.string(), secret: z.string() })) }),
    });
    expect(keys.parse(first).secretbox.keys.map(({ secret }) => Buffer.from(secret, 'base64').length)).toEqual([32]);
    expect(second).toEqual({ identity: {} });
  });
});

describe('access', () => {
  test('the Temporal worker logs in again automatically after its token is revoked', async () => {
    const path = 'auth/token/revoke-accessor';
    const accessors = await server.operator.list({
      path: 'auth/token/accessors',
      token: server.rootToken,
      shape: listing,
    });
    for (const accessor of accessors?.data.keys ?? []) {
      const lookup = { path: 'auth/token/lookup-accessor', token: server.rootToken, body: { accessor } };
      const { data } = await server.operator.write({
        ...lookup,
        shape: z.object({ data: z.object({ policies: z.array(z.string()) }) }),
      });
      if (!data.policies.includes('root')) {
        await server.operator.write({ path, token: server.rootToken, body: { accessor }, shape: anything });
      }
    }
    const keys = await Promise.all(
      [1, 2, 3].map(() => vault.sshPrivateKey({ cluster: 'alpha', address: '10.0.0.11' })),
    );
    expect(keys).toEqual([sshPrivateKey, sshPrivateKey, sshPrivateKey]);
  });

  test('with wrong credentials, the error suggests cke-client init', async () => {
    const complaint = await complaintOf(vault.sshPrivateKey({ cluster: 'unknown', address: '10.0.0.11' }));
    expect(complaint).toMatchObject({ code: 'VaultDenied', fix: 'cke-client init unknown' });
  });

  test('credential files that other users can read are refused', async () => {
    const location = { directory: server.directory, cluster: 'alpha' };
    const pair = { roleId: 'a-role-id', secretId: 'a-secret-id' };
    expect((await complaintOf(readAppRoleCredentials(location))).code).toBe('NotInitialised');
    await writeAppRoleCredentials(location, pair);
    expect(await readAppRoleCredentials(location)).toEqual(pair);
    chmodSync(`${server.directory}/alpha/secret-id`, 0o640);
    expect(await complaintOf(readAppRoleCredentials(location))).toMatchObject({
      code: 'SettingsInvalid',
      got: 'mode 0640',
    });
  });

  test('a sealed Vault is reported, and calls succeed again after it is unsealed', async () => {
    const request = requestForKind('scheduler');
    await server.seal();
    const complaint = await complaintOf(vault.issue({ cluster: 'alpha', request }));
    expect(complaint).toMatchObject({ code: 'VaultSealed', remedy: 'retry' });
    expect(complaint.fix).toContain('vault operator unseal');
    await server.unseal();
    expect((await vault.issue({ cluster: 'alpha', request })).issued.kind).toBe('scheduler');
  });
});

interface Handshake {
  cert: string;
  key: string;
  ca: string;
  /** The host that the client expects the certificate to name. */
  host: string;
}

/** Performs a real TLS handshake with a server that has this certificate. Returns `verified`, or the client's error code. */
async function handshake({ cert, key, ca, host }: Handshake): Promise<string> {
  const listener = createServer({ cert, key }, (socket) => socket.on('error', () => undefined).end());
  listener.on('tlsClientError', () => undefined);
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const address = listener.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  try {
    return await new Promise((resolve) => {
      const identity = (_: string, peer: Parameters<typeof checkServerIdentity>[1]) => checkServerIdentity(host, peer);
      const socket = connect({ host: '127.0.0.1', port, ca, checkServerIdentity: identity }, () => {
        socket.destroy();
        resolve('verified');
      });
      socket.on('error', (error) => resolve('code' in error ? String(error.code) : error.message));
    });
  } finally {
    listener.close();
  }
}
