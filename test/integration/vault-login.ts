import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import type { IssuedPair } from '../../activities/certificates/vault/issue.ts';
import type { TestVault } from './vault-server.ts';

/** Tries to log in to Vault as a cluster's KMS plugin, from this machine and with this key pair. Returns the HTTP status. */
export function loginByCertificate(
  server: Pick<TestVault, 'address' | 'caFile'>,
  { cluster, pair }: { cluster: string; pair: Pick<IssuedPair, 'certificate' | 'privateKey'> },
): Promise<number | undefined> {
  const tls = { ca: readFileSync(server.caFile), cert: pair.certificate, key: pair.privateKey };
  return new Promise((resolve, reject) => {
    const url = `${server.address}/v1/auth/cke/${cluster}/vault-kms/login`;
    request(url, { ...tls, method: 'POST', agent: false }, (response) => resolve(response.resume().statusCode))
      .on('error', reject)
      .end('{"name":"vault-kms"}');
  });
}
