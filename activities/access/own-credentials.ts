import { X509Certificate } from 'node:crypto';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import type { Authority } from '../../cluster/certificates/certificate.ts';
import { signingIssuer, trustedIssuers } from '../../cluster/certificates/trust.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Vault } from '../vault/vault.ts';

/** One of the worker's client certificates with its CA, in PEM. Kept in memory only. */
export interface ClientCredentials {
  ca: string;
  certificate: string;
  privateKey: string;
}

/** The worker's client certificates for a cluster's etcd (user root) and for its API servers (system:masters). */
export interface OwnCredentials {
  etcd(declaration: Declaration): Promise<ClientCredentials>;
  kubernetes(declaration: Declaration): Promise<ClientCredentials>;
}

/** The worker's user name in audit logs. */
const workerUser = 'cke:worker';

interface CachedCredentials {
  credentials: ClientCredentials;
  /** When half of the certificate's lifetime is over, in milliseconds since 1970. */
  renewAt: number;
}

/**
 * Caches the worker's client certificates. Vault issues each certificate when it is first needed, and again after half of its lifetime.
 * The certificates on the cluster's nodes are not used, because they may have expired.
 */
export function ownCredentials(vault: Vault, now: () => number = Date.now): OwnCredentials {
  const cache = new Map<string, Promise<CachedCredentials>>();
  const getOrIssue = async (key: string, issue: () => Promise<ClientCredentials>): Promise<ClientCredentials> => {
    const cached = await cache.get(key)?.catch(() => undefined);
    if (cached !== undefined && cached.renewAt > now()) return cached.credentials;
    const fresh = issue().then((credentials) => ({
      credentials,
      renewAt: renewalTimeOf(credentials.certificate, now()),
    }));
    cache.set(key, fresh);
    return (await fresh).credentials;
  };
  const bundle = ({ name, trust }: Declaration, authority: Authority) => {
    const issuers = trustedIssuers(trust, authority);
    return vault.authorityBundle({ cluster: name, authority, ...(issuers && { issuers }) });
  };
  return {
    etcd: (declaration) =>
      getOrIssue(cacheKey('etcd', declaration, ['server', 'etcd-client']), async () => ({
        ca: await bundle(declaration, 'server'),
        ...(await vault.issue({
          cluster: declaration.name,
          request: certificateRequest({ kind: 'etcd-root', declaration }),
        })),
      })),
    kubernetes: (declaration) =>
      getOrIssue(cacheKey('kubernetes', declaration, ['kubernetes']), async () => ({
        ca: await bundle(declaration, 'kubernetes'),
        ...(await vault.issue({
          cluster: declaration.name,
          request: certificateRequest({ kind: 'admin', declaration, user: workerUser }),
        })),
      })),
  };
}

/** Builds the cache key. The key includes the issuers, because each stage of a CA rotation needs its own certificates. */
function cacheKey(purpose: string, { name, trust }: Declaration, authorities: Authority[]): string {
  const issuers = authorities.map((one) => [signingIssuer(trust, one) ?? '', ...(trustedIssuers(trust, one) ?? [])]);
  return [purpose, name, ...issuers.flat()].join(' ');
}

function renewalTimeOf(certificate: string, now: number): number {
  return now + (Date.parse(new X509Certificate(certificate).validTo) - now) / 2;
}
