import { createPublicKey, X509Certificate } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import { initialiseCluster } from '../../activities/vault/initialise.ts';
import { createVault } from '../../activities/vault/vault.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { authorities } from '../../cluster/certificates/certificate.ts';
import type { CertificateRequest } from '../../cluster/certificates/certificate.ts';
import { tokenSigner } from '../../cluster/certificates/trust.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { requestForAuthority } from './vault-requests.ts';
import { startVault } from './vault-server.ts';
import type { TestVault } from './vault-server.ts';

const cluster = 'alpha';
const anything = z.unknown();

let server: TestVault;
let credentials: AppRoleCredentials;
/** Uses the Temporal worker's own AppRole, so any call that the worker is not allowed to make fails here. */
let vault: Vault;

beforeAll(async () => {
  server = await startVault();
  const connection = { addresses: [server.address], caFile: server.caFile };
  credentials = (await initialiseCluster({ ...connection, cluster, token: server.rootToken })).credentials;
  vault = createVault({ ...connection, credentials: async () => credentials });
});

afterAll(() => server.stop());

/** Issues a certificate for the request, and returns the common name of the CA that signed it. The CA is looked up in `bundle`. */
async function signerOf(request: CertificateRequest, bundle: string): Promise<string | undefined> {
  const { certificate } = await vault.issue({ cluster, request });
  const leaf = new X509Certificate(certificate);
  const signer = certificatesOf(bundle).find(({ publicKey }) => leaf.verify(publicKey));
  return signer?.subject.replace('CN=', '');
}

const certificatesOf = (bundle: string): X509Certificate[] =>
  bundle
    .split(/(?<=-----END CERTIFICATE-----\n)/u)
    .filter((pem) => pem.includes('BEGIN'))
    .map((pem) => new X509Certificate(pem));

describe('a CA is rotated with the worker’s own AppRole', () => {
  test.each(authorities)('%s: a new issuer is added, both can sign, then the old one is removed', async (ca) => {
    const from = await vault.currentIssuer({ cluster, of: ca });
    const to = 'root-2-abc123';
    expect(from).toBe('root-1');
    await vault.prepareIssuer({ cluster, of: ca, name: to });
    await vault.prepareIssuer({ cluster, of: ca, name: to });
    expect(await vault.currentIssuer({ cluster, of: ca }), 'the default issuer is unchanged').toBe(from);

    const bundleWithBothCas = await vault.authorityBundle({ cluster, authority: ca, issuers: [from, to] });
    expect(new Set(certificatesOf(bundleWithBothCas).map(({ subject }) => subject)).size).toBe(2);
    const request = requestForAuthority(ca);
    expect(await signerOf(request, bundleWithBothCas)).toBe(`alpha ${ca} CA`);
    expect(await signerOf({ ...request, issuer: from }, bundleWithBothCas)).toBe(`alpha ${ca} CA`);
    expect(await signerOf({ ...request, issuer: to }, bundleWithBothCas)).toBe(`alpha ${ca} CA ${to}`);

    await vault.retireIssuer({ cluster, of: ca, name: from, successor: to });
    await vault.retireIssuer({ cluster, of: ca, name: from, successor: to });
    expect(await vault.currentIssuer({ cluster, of: ca })).toBe(to);
    expect(await vault.issuers({ cluster, authority: ca })).toEqual([to]);
    expect(await vault.authorityBundle({ cluster, authority: ca })).toBe(
      await vault.authorityBundle({ cluster, authority: ca, issuers: [to] }),
    );
    expect(await signerOf(request, bundleWithBothCas)).toBe(`alpha ${ca} CA ${to}`);
    expect(await codeOf(vault.issue({ cluster, request: { ...request, issuer: from } }))).toBe('VaultFailed');
    const keys = await server.operator.list({
      path: `cke/alpha/ca-${ca}/keys`,
      token: server.rootToken,
      shape: z.object({ data: z.object({ keys: z.array(z.string()) }) }),
    });
    expect(keys?.data.keys, 'keys that are left').toHaveLength(1);
  });

  test('requesting a root CA that never existed fails', async () => {
    await expect(vault.authorityBundle({ cluster, authority: 'server', issuers: ['root-9'] })).rejects.toMatchObject({
      complaint: { code: 'VaultFailed', message: expect.stringContaining('/issuer/root-9/') },
    });
  });
});

test('the token signing key is rotated: Vault holds the old and the new key pair, then only the new pair', async () => {
  const rotationTarget = tokenSigner;
  const from = await vault.currentIssuer({ cluster, of: rotationTarget });
  const [first] = await vault.serviceAccountKeys({ cluster });
  await vault.prepareIssuer({ cluster, of: rotationTarget, name: 'key-2' });
  await vault.prepareIssuer({ cluster, of: rotationTarget, name: 'key-2' });
  const [one, two] = await vault.serviceAccountKeys({ cluster, names: [from, 'key-2'] });
  expect(one).toEqual(first);
  expect(createPublicKey(two?.privateKey ?? '').export({ type: 'spki', format: 'pem' })).toBe(two?.publicKey);
  expect(two).not.toEqual(one);
  await vault.retireIssuer({ cluster, of: rotationTarget, name: from, successor: 'key-2' });
  await vault.retireIssuer({ cluster, of: rotationTarget, name: from, successor: 'key-2' });
  expect(await vault.serviceAccountKeys({ cluster, names: ['key-2'] })).toEqual([two]);
  expect(await vault.serviceAccountKeys({ cluster }), 'the keys used when no names are given').toEqual([two]);
  await vault.prepareIssuer({ cluster, of: rotationTarget, name: 'key-3' });
  await vault.retireIssuer({ cluster, of: rotationTarget, name: 'key-2', successor: 'key-3' });
  expect(await vault.serviceAccountKeys({ cluster }), 'a second rotation leaves no copy of the second pair').toEqual(
    await vault.serviceAccountKeys({ cluster, names: ['key-3'] }),
  );
});

describe('the worker has no more rights than rotations need', () => {
  test.each([
    ['write', 'ca-kubernetes/root/generate/internal'],
    ['write', 'ca-kubernetes/root/generate/exported'],
    ['write', 'ca-kubernetes/issuers/generate/root/exported'],
    ['write', 'ca-kubernetes/issuers/import/bundle'],
    ['write', 'ca-kubernetes/intermediate/generate/exported'],
    ['write', 'ca-kubernetes/keys/generate/exported'],
    ['write', 'ca-kubernetes/keys/import'],
    ['write', 'ca-kubernetes/issuer/root-2-abc123/sign-intermediate'],
    ['write', 'ca-kubernetes/issuer/root-2-abc123/sign-verbatim'],
    ['write', 'ca-kubernetes/config/urls'],
    ['remove', 'ca-kubernetes/root'],
    ['remove', 'secrets/metadata/service-account'],
    ['remove', 'secrets/data/encryption'],
  ] as const)('%s %s: denied', async (how, path) => {
    const { auth } = await server.operator.write({
      path: 'auth/approle/login',
      body: { role_id: credentials.roleId, secret_id: credentials.secretId },
      shape: z.object({ auth: z.object({ client_token: z.string() }) }),
    });
    const request = { path: `cke/alpha/${path}`, token: auth.client_token };
    const call =
      how === 'remove'
        ? server.operator.remove(request)
        : server.operator.write({ ...request, body: {}, shape: anything });
    expect(await codeOf(call)).toBe('VaultDenied');
  });
});
