import { createHash, X509Certificate, type KeyObject } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../../cluster/canonical.ts';
import { usageOf, type SigningRequest } from '../../../cluster/certificates/signing-request.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { VaultClient } from '../../vault/client.ts';
import { differencesFromRequest } from './issued.ts';
import type { WithToken } from '../../vault/login.ts';
import { authorityMount, signingRolePrefix } from '../../vault/paths.ts';
import { backdatingSeconds, noStoreMaxHours, containsAdminGroupName } from './roles.ts';

export interface SignRequest {
  cluster: string;
  /** The approved request, already checked against its signer's rules. */
  request: SigningRequest;
  /** The PKCS #10 request, as PEM. */
  csr: string;
  /** The public key in `csr`. */
  publicKey: KeyObject;
  /** The certificate's lifetime. */
  seconds: number;
  /** Name of the issuer that has to sign. If absent, the default issuer signs. */
  issuer?: string;
}

const signResponse = z.object({ data: z.object({ certificate: z.string() }) });

/**
 * Signs a CertificateSigningRequest with the cluster's Kubernetes CA, and returns the certificate as PEM. Only the names are taken from
 * the request; everything else comes from a PKI role. A request therefore can't add other extensions or obtain a CA certificate.
 * @throws CkeError VaultFailed (not retried) when Vault refuses to sign this request, VaultDenied when the Temporal worker's Vault policy
 * comes from an older release and does not allow signing, or another Vault error code
 */
export function createSign({ client, withToken }: { client: VaultClient; withToken: WithToken }) {
  return async (signRequest: SignRequest): Promise<string> => {
    try {
      return await withToken(signRequest.cluster, (token) => sign({ client, token, signRequest }));
    } catch (error) {
      if (error instanceof CkeError && error.complaint.code === 'VaultDenied') throw policyTooOld(signRequest.cluster);
      throw error;
    }
  };
}

async function sign({ client, token, signRequest }: { client: VaultClient; token: string; signRequest: SignRequest }) {
  const { cluster, request, csr, seconds } = signRequest;
  const adminGroup = request.organizations.find(containsAdminGroupName);
  if (adminGroup !== undefined) throw administratorGroupRefused(adminGroup);
  const groupWithComma = request.organizations.find((name) => name.includes(','));
  if (groupWithComma !== undefined) throw groupWithCommaRefused(groupWithComma);
  const mount = authorityMount(cluster, 'kubernetes');
  const role = roleParameters(signRequest);
  const name = `${signingRolePrefix}${createHash('sha256').update(canonicalJson(role)).digest('hex').slice(0, 16)}`;
  // `organization` is sent as one string, because the Vault policy can't detect administrator groups in a list.
  const roleBody = { ...role, organization: request.organizations.join(',') };
  await client.write({ path: `${mount}/roles/${name}`, token, body: roleBody, shape: z.unknown() });
  const body = { csr, exclude_cn_from_sans: true, ttl: `${seconds}s` };
  const { data } = await client.write({ path: `${mount}/sign/${name}`, token, body, shape: signResponse });
  const differences = differencesFromApproved(data.certificate, signRequest);
  if (differences.length > 0)
    throw new CkeError({
      code: 'VaultFailed',
      message: `the certificate that Vault signed differs from the request of ${request.commonName}`,
      got: differences.join('; '),
      remedy: 'never',
    });
  return `${data.certificate.trim()}\n`;
}

/**
 * Parameters of the Vault PKI role for a request. The role is named after a digest of these parameters, so one request can't change the
 * role that another request uses, and equal requests share a role.
 */
function roleParameters({ request, seconds, issuer }: SignRequest) {
  const usage = usageOf(request);
  return {
    ...request.details,
    organization: request.organizations,
    use_csr_common_name: true,
    use_csr_sans: true,
    require_cn: false,
    cn_validations: ['disabled'],
    allow_any_name: true,
    enforce_hostnames: false,
    allow_wildcard_certificates: true,
    allow_ip_sans: true,
    allowed_uri_sans: ['*'],
    allowed_user_ids: ['*'],
    allowed_serial_numbers: ['*'],
    key_type: 'any',
    key_usage: request.usages.flatMap((name) => keyUsages[name] ?? []).sort(),
    ext_key_usage: [],
    server_flag: usage === 'server',
    client_flag: usage === 'client',
    basic_constraints_valid_for_non_ca: true,
    not_before_duration: backdatingSeconds,
    no_store: seconds <= noStoreMaxHours * 3600,
    generate_lease: false,
    issuer_ref: issuer ?? 'default',
  };
}

/** Maps Kubernetes' names for key usages to Vault's names. */
const keyUsages: Readonly<Record<string, string>> = {
  'digital signature': 'DigitalSignature',
  'key encipherment': 'KeyEncipherment',
};

function differencesFromApproved(certificate: string, { request, publicKey, seconds }: SignRequest): string[] {
  const leaf = new X509Certificate(certificate);
  const otherNames = [
    ...request.emailAddresses.map((address) => `email:${address}`),
    ...request.uris.map((uri) => `URI:${uri}`),
  ];
  const wanted = { ...request, otherNames, usages: [usageOf(request)], lifetimeHours: seconds / 3600 };
  return [
    ...differencesFromRequest({ certificate }, wanted),
    ...(leaf.ca ? ['it is a CA'] : []),
    ...(leaf.publicKey.equals(publicKey) ? [] : ['its public key is not the requested one']),
  ];
}

function administratorGroupRefused(group: string): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `the group ${group} cannot be granted through a CertificateSigningRequest; for temporary access, use cke-client kubeconfig`,
    remedy: 'never',
  });
}

function groupWithCommaRefused(name: string): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: 'Vault issues no certificate for a group whose name has a comma',
    got: JSON.stringify(name),
    remedy: 'never',
  });
}

function policyTooOld(cluster: string): CkeError {
  return new CkeError({
    code: 'VaultDenied',
    message: `Vault does not let the Temporal worker sign CertificateSigningRequests of ${cluster}`,
    got: 'a policy that an older release has written',
    fix: `cke-client init ${cluster}`,
    remedy: 'never',
  });
}
