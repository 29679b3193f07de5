import type { Authority, CertificateRequest } from '../certificates/certificate.ts';
import { signingIssuerFields, tokenSigner, trustedIssuers } from '../certificates/trust.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { riversUrl } from './endpoint.ts';
import type { FileSpec } from './spec.ts';

/** A certificate and its key: `<path>.crt` and `<path>.key`. */
export function certificatePair(path: string, certificate: CertificateRequest): FileSpec[] {
  return [
    { path: `${path}.crt`, mode: '0644', content: 'certificate', certificate },
    { path: `${path}.key`, mode: '0600', content: 'private-key', certificate },
  ];
}

/** A file with the trusted certificates of one of the cluster's CAs. */
export function authorityFile(path: string, authority: Authority, { trust }: Pick<Declaration, 'trust'>): FileSpec {
  const issuers = trustedIssuers(trust, authority);
  return { path, mode: '0644', content: 'authority', authority, ...(issuers && { issuers }) };
}

/** The public keys that verify service-account tokens. The file contains every key that may have signed an unexpired token (C-06). */
export function tokenVerifierFile(path: string, { trust }: Pick<Declaration, 'trust'>): FileSpec {
  const keys = trustedIssuers(trust, tokenSigner);
  return { path, mode: '0644', content: 'service-account', part: 'public', ...(keys && { keys }) };
}

/** The private key that signs service-account tokens. */
export function tokenSignerFile(path: string, { trust }: Pick<Declaration, 'trust'>): FileSpec {
  const { issuer, ...droppedIssuer } = signingIssuerFields(trust, tokenSigner);
  const keys = issuer === undefined ? {} : { keys: [issuer], ...droppedIssuer };
  return { path, mode: '0600', content: 'service-account', part: 'private', ...keys };
}

/** A configuration file, which only root may read. */
export function textFile(path: string, text: string): FileSpec {
  return { path, mode: '0600', content: 'text', text };
}

/** A kubeconfig that reaches the API through rivers. */
export function kubeconfigFile(
  path: string,
  { name, trust }: Pick<Declaration, 'name' | 'trust'>,
  certificate: CertificateRequest,
): FileSpec {
  const issuers = trustedIssuers(trust, 'kubernetes');
  const content = { content: 'kubeconfig', cluster: name, server: riversUrl, certificate } as const;
  return { path, mode: '0600', ...content, ...(issuers && { issuers }) };
}
