import { X509Certificate } from 'node:crypto';
import { z } from 'zod';
import { CkeError } from '../../../cluster/errors.ts';
import {
  kmsPluginAuthority,
  type CertificateRequest,
  type IssuedCertificate,
} from '../../../cluster/certificates/certificate.ts';
import { readIssuer } from './authority.ts';
import type { VaultClient } from '../../vault/client.ts';
import { isIssuerMissing } from '../../vault/failures.ts';
import { differencesFromRequest, issuedCertificateOf } from './issued.ts';
import type { WithToken } from '../../vault/login.ts';
import { authorityMount, kubeconfigRolePrefix } from '../../vault/paths.ts';
import { roleName, writeRoleOf } from './roles.ts';
import { kmsNotPrepared } from '../../encryption/transit.ts';

export interface IssueRequest {
  cluster: string;
  request: CertificateRequest;
}

/** A new certificate and its private key. The key is sent only to the node that uses it. */
export interface IssuedPair {
  /** PEM: the certificate, then intermediates if there are any; without the root. */
  certificate: string;
  /** PEM, PKCS #8. */
  privateKey: string;
  issued: IssuedCertificate;
}

const issueAnswer = z.object({
  data: z.object({ certificate: z.string(), private_key: z.string(), ca_chain: z.array(z.string()).optional() }),
});

interface IssueContext {
  client: VaultClient;
  token: string;
  cluster: string;
  request: CertificateRequest;
  /** Cached PEM of issuers, by mount and name. Entries never go stale, because issuer names are never reused. */
  issuers: Map<string, string>;
  /** Clusters for which `warnThatWorkerCanWriteRoles` has already logged its warning. */
  warned: Set<string>;
}

/**
 * Issues a certificate, and checks that it contains exactly what was requested. This normally takes one request to Vault. If the PKI role
 * is missing or wrong, the Temporal worker writes the role (if its Vault policy allows that) and tries again.
 * @throws CkeError VaultFailed when Vault does not issue the certificate; also VaultSealed, VaultUnreachable, VaultDenied
 */
export function createIssueCertificate({ client, withToken }: { client: VaultClient; withToken: WithToken }) {
  const caches = { issuers: new Map<string, string>(), warned: new Set<string>() };
  return ({ cluster, request }: IssueRequest): Promise<IssuedPair> =>
    withToken(cluster, (token) => issue({ client, token, cluster, request, ...caches }));
}

async function issue(context: IssueContext): Promise<IssuedPair> {
  const { client, token, cluster, request } = context;
  const { issuer, authority } = request;
  const [mount, role] = [authorityMount(cluster, authority), roleName(request)];
  const first = await tryOnce(context, issuer === undefined ? `issue/${role}` : `issuer/${issuer}/issue/${role}`);
  if (first.state === 'issued') return first.pair;
  try {
    await writeRoleOf({ client, token, path: `${mount}/roles/${role}` }, request);
  } catch (error) {
    if (!isRefusal(error)) throw error;
    throw first.error.complaint.code === 'VaultDenied' ? first.error : roleNotWritableError(context, first.error);
  }
  if (!role.startsWith(kubeconfigRolePrefix)) warnThatWorkerCanWriteRoles(context);
  const second = await tryOnce(context, `issue/${role}`);
  if (second.state === 'issued') return second.pair;
  throw second.error;
}

function warnThatWorkerCanWriteRoles({ cluster, warned }: IssueContext): void {
  if (warned.has(cluster)) return;
  warned.add(cluster);
  console.warn(
    `warning: ${cluster}: the worker, and anybody with a copy of its login, can change Vault's PKI roles. ` +
      `To remove this right, run: cke-client init ${cluster}`,
  );
}

type Outcome = { state: 'issued'; pair: IssuedPair } | { state: 'failed'; error: CkeError };

/**
 * Requests a certificate once. `path` is the issue endpoint below the mount. Returns `failed` if Vault refuses, or if the certificate
 * differs from the request.
 */
async function tryOnce(context: IssueContext, path: string): Promise<Outcome> {
  const { client, token, cluster, request } = context;
  try {
    const { data } = await client.write({
      path: `${authorityMount(cluster, request.authority)}/${path}`,
      token,
      body: issueParameters(request),
      shape: issueAnswer,
    });
    const pair = pairOf(data, request);
    const differences = [...differencesFromRequest(pair, request), ...(await issuerMismatch(context, pair))];
    return differences.length === 0
      ? { state: 'issued', pair }
      : { state: 'failed', error: differsFromRequestError(context, differences) };
  } catch (error) {
    // Writing the role again can't bring back a missing issuer.
    if (isRefusal(error) && !isIssuerMissing(error)) return { state: 'failed', error };
    throw error;
  }
}

/** Whether Vault rejected the request permanently, so that a retry would not help. */
function isRefusal(error: unknown): error is CkeError {
  if (!(error instanceof CkeError) || error.complaint.remedy !== 'never') return false;
  return error.complaint.code === 'VaultDenied' || error.complaint.code === 'VaultFailed';
}

/** Checks that the requested issuer signed the certificate. A role written for an older declaration may name a different issuer (C-01). */
async function issuerMismatch({ client, issuers, cluster, token, request }: IssueContext, { certificate }: IssuedPair) {
  const { issuer, authority } = request;
  if (issuer === undefined) return [];
  const key = `${authorityMount(cluster, authority)} ${issuer}`;
  const pem = issuers.get(key) ?? (await readIssuer({ client, token, cluster, authority }, issuer));
  issuers.set(key, pem);
  return new X509Certificate(certificate).verify(new X509Certificate(pem).publicKey)
    ? []
    : [`it is not signed by ${issuer}`];
}

function issueParameters({ commonName, dnsNames, ipAddresses, lifetimeHours }: CertificateRequest) {
  return {
    common_name: commonName,
    alt_names: dnsNames.join(','),
    ip_sans: ipAddresses.join(','),
    exclude_cn_from_sans: true,
    ttl: `${Math.round(lifetimeHours * 3600)}s`,
    private_key_format: 'pkcs8',
  };
}

function pairOf(
  { certificate, private_key, ca_chain = [] }: z.infer<typeof issueAnswer>['data'],
  request: CertificateRequest,
) {
  const intermediates = ca_chain.filter((pem) => {
    const authority = new X509Certificate(pem);
    return authority.subject !== authority.issuer;
  });
  return {
    certificate: [certificate, ...intermediates].map((pem) => `${pem.trim()}\n`).join(''),
    privateKey: `${private_key.trim()}\n`,
    issued: issuedCertificateOf(certificate, request),
  };
}

function differsFromRequestError({ cluster, request }: IssueContext, differences: string[]): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `the certificate that Vault issued with the role ${roleName(request)} differs from the request`,
    got: differences.join('; '),
    fix: `cke-client init ${cluster}`,
    remedy: 'retry',
  });
}

function roleNotWritableError({ cluster, request }: IssueContext, { complaint }: CkeError): CkeError {
  if (request.authority === kmsPluginAuthority) return new CkeError(kmsNotPrepared(cluster));
  if (complaint.remedy === 'retry') return new CkeError(complaint);
  return new CkeError({
    code: 'VaultFailed',
    message: `${cluster}: Vault cannot issue a certificate with the role ${roleName(request)}, and only an operator may write that role`,
    ...(complaint.got !== undefined && { got: complaint.got }),
    fix: `cke-client init ${cluster}`,
    remedy: 'retry',
  });
}
