import { z } from 'zod';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { VaultClient } from '../../vault/client.ts';
import { authorityMount } from '../../vault/paths.ts';

export interface AuthorityCall {
  client: VaultClient;
  token: string;
  cluster: string;
  authority: Authority;
}

const issuerList = z.object({
  data: z.object({
    keys: z.array(z.string()),
    key_info: z.record(z.string(), z.object({ is_default: z.boolean(), issuer_name: z.string().optional() })),
  }),
});
const issuer = z.object({ data: z.object({ certificate: z.string() }) });

/**
 * Returns the names of the issuers (CA certificates) in an authority's PKI mount, with the default issuer first. An issuer without a name
 * is listed by its id. The list is empty until `cke-client init` has run.
 */
export async function listIssuers({ client, token, cluster, authority }: AuthorityCall): Promise<string[]> {
  const path = `${authorityMount(cluster, authority)}/issuers`;
  const list = await client.list({ path, token, shape: issuerList });
  if (list === undefined) return [];
  const { keys, key_info } = list.data;
  const nameOf = (id: string) => key_info[id]?.issuer_name || id;
  const [defaultIds, otherIds] = [
    keys.filter((id) => key_info[id]?.is_default),
    keys.filter((id) => !key_info[id]?.is_default),
  ];
  return [...defaultIds, ...otherIds.sort()].map(nameOf);
}

/**
 * Returns the CA certificates named in `issuers`, as PEM. If `issuers` is omitted, returns all CA certificates of the authority, with the
 * default issuer first. Throws CkeError NotInitialised when a certificate is missing.
 */
export async function readAuthorityBundle(call: AuthorityCall, issuers?: readonly string[]): Promise<string> {
  const { cluster, authority } = call;
  const names = issuers ?? (await listIssuers(call));
  if (names.length === 0) throw notInitialised(cluster, `the ${authority} CA has no issuer in Vault`);
  const bundle = await Promise.all(names.map((name) => readIssuer(call, name)));
  return bundle.join('');
}

/** PEM of one CA certificate. Throws CkeError NotInitialised when it is missing. */
export async function readIssuer(call: AuthorityCall, name: string): Promise<string> {
  const { client, token, cluster, authority } = call;
  const path = `${authorityMount(cluster, authority)}/issuer/${name}/json`;
  const answer = await client.read({ path, token, shape: issuer });
  if (answer === undefined) throw notInitialised(cluster, `the ${authority} authority has no issuer ${name}`);
  return `${answer.data.certificate.trim()}\n`;
}

/** The error for a missing item that only `cke-client init` creates. */
export function notInitialised(cluster: string, got: string): CkeError {
  return new CkeError({
    code: 'NotInitialised',
    message: `Vault is not prepared for cluster ${cluster}`,
    got,
    fix: `cke-client init ${cluster}`,
    remedy: 'never',
  });
}
