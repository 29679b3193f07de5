import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { initialiseByCertificate } from '../../activities/vault/initialise.ts';
import { anyCluster } from '../../activities/vault/login.ts';
import { ensureManagerLogin } from '../../activities/access/vault/manager-login.ts';
import { createVault, type Vault } from '../../activities/vault/vault.ts';
import { makeClientCertificate } from '../../client/access/client-certificate.ts';
import { codeOf } from '../fixtures/code-of.ts';
import { makeThreeManagerCertificates } from '../fixtures/certificates-of-three.ts';
import { startVault, type TestVault } from './vault-server.ts';

let server: TestVault;
let connection: { addresses: string[]; caFile: string; certFile: string; keyFile: string };
let vault: Vault;

const noCredentials = () => Promise.reject(new Error('there are no secret-ids'));

beforeAll(async () => {
  server = await startVault();
  const pair = await makeClientCertificate({ caDirectory: server.directory, commonName: 'manager', days: 1 });
  const [certFile, keyFile] = [join(server.directory, 'client.crt'), join(server.directory, 'client.key')];
  writeFileSync(certFile, pair.certificate);
  writeFileSync(keyFile, pair.privateKey);
  connection = { addresses: [server.address], caFile: server.caFile, certFile, keyFile };
  for (const cluster of ['alpha', 'beta'])
    await initialiseByCertificate({ ...connection, token: server.rootToken, cluster });
  vault = createVault({ ...connection, credentials: noCredentials });
});

afterAll(() => server.stop());

test('a manager with a client certificate from the CA logs in for each cluster, without a secret-id', async () => {
  for (const cluster of ['alpha', 'beta'])
    expect(await vault.authorityBundle({ cluster, authority: 'kubernetes' })).toContain('BEGIN CERTIFICATE');
});

test('a login that names no cluster can read the encryption keys for Temporal’s payloads', async () => {
  expect(await vault.payloadKeys({ cluster: anyCluster, namespace: 'default' })).toHaveProperty('current');
});

test('a second init changes nothing', async () => {
  const again = await initialiseByCertificate({ ...connection, token: server.rootToken, cluster: 'alpha' });
  expect(again.changes).toEqual([]);
});

const tryRead = async (options: typeof connection) =>
  codeOf(
    createVault({ ...options, credentials: noCredentials }).authorityBundle({
      cluster: 'alpha',
      authority: 'kubernetes',
    }),
  );

test('if the manager’s certificate is not from deploy/three/certificates.sh, any certificate from the same CA can log in', async () => {
  const { certificate, privateKey } = await makeClientCertificate({
    caDirectory: server.directory,
    commonName: 'worker-2',
    days: 1,
  });
  const [certFile, keyFile] = [join(server.directory, 'other.crt'), join(server.directory, 'other.key')];
  writeFileSync(certFile, certificate);
  writeFileSync(keyFile, privateKey);
  expect(await tryRead({ ...connection, certFile, keyFile })).toBe('no error');
});

test('in a setup with three managers, the worker’s certificate can log in and those of the other programs cannot', async () => {
  const home = join(server.directory, 'three');
  await makeThreeManagerCertificates(home);
  const caFile = join(home, 'both.crt');
  writeFileSync(caFile, [server.caFile, join(home, 'ca/ca.crt')].map((file) => readFileSync(file, 'utf8')).join(''));
  const connectionOf = (program: string) => {
    const [certFile, keyFile] = [join(home, program, 'tls.crt'), join(home, program, 'tls.key')];
    return { addresses: connection.addresses, caFile, certFile, keyFile };
  };
  const legacyLogin = { caFile, certFile: connection.certFile, boundCidrs: [] };
  // Set up the login as earlier releases did: it accepts every certificate from the CA.
  await ensureManagerLogin({ client: server.operator, token: server.rootToken, cluster: 'alpha' }, legacyLogin);
  expect(await tryRead(connectionOf('temporal'))).toBe('no error');
  await initialiseByCertificate({ ...connectionOf('manager'), token: server.rootToken, cluster: 'alpha' });
  expect(await tryRead(connectionOf('manager'))).toBe('no error');
  for (const program of ['etcd', 'vault', 'postgres', 'temporal'])
    expect(await tryRead(connectionOf(program)), program).toBe('VaultDenied');
  const again = await initialiseByCertificate({
    ...connectionOf('manager'),
    token: server.rootToken,
    cluster: 'alpha',
  });
  expect(again.changes).toEqual([]);
});

test('the daily maintenance finds no secret-id to rotate, and a manual rotation is refused with a reason', async () => {
  expect(await vault.renewSecretId({ cluster: 'alpha', when: 'due' })).toBe('kept');
  expect(await codeOf(vault.renewSecretId({ cluster: 'alpha', when: 'now' }))).toBe('InvalidRequest');
});

test('a client without a certificate cannot log in', async () => {
  const { addresses, caFile } = connection;
  const stranger = createVault({
    addresses,
    caFile,
    credentials: async () => ({ roleId: 'unknown', secretId: 'unknown' }),
  });
  expect(await codeOf(stranger.authorityBundle({ cluster: 'alpha', authority: 'kubernetes' }))).toBe('VaultDenied');
});
