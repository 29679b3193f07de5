import { z } from 'zod';
import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { CkeError } from '../../cluster/errors.ts';
import { listIssuers, readIssuer } from '../certificates/vault/authority.ts';
import { kmsLoginRolePath } from '../vault/paths.ts';
import type { SecretCall } from '../vault/secrets.ts';
import { kmsNotPrepared } from './transit.ts';

const storedRole = z.object({ data: z.object({ certificate: z.string() }) });

/** The KMS plugin (vault-kms) logs in to Vault with a certificate. Compares the CAs that Vault trusts for this login with those wanted. */
interface TrustComparison {
  /** Issuer names of the CAs that are wanted but not trusted. */
  lacking: string[];
  /** Number of CAs that are trusted but not wanted. */
  surplus: number;
  /** PEM of the wanted CAs. */
  wanted: string[];
}

/**
 * Compares the CAs trusted by the vault-kms login with `issuers` (by default all issuers). Returns the difference as a sentence, or
 * undefined if they match.
 * @throws CkeError NotInitialised when `cke-client init` was never run with `--kms-from`
 */
export async function loginDrift(call: SecretCall, issuers?: readonly string[]): Promise<string | undefined> {
  const { lacking, surplus } = await compareTrust(call, issuers);
  const differences = [
    ...(lacking.length === 0
      ? []
      : [`does not trust ${lacking.length === 1 ? 'the CA' : 'the CAs'} ${lacking.join(', ')} yet`]),
    ...(surplus === 0 ? [] : [`trusts ${surplus === 1 ? '1 CA' : `${surplus} CAs`} that it should not`]),
  ];
  return differences.length === 0
    ? undefined
    : `Vault's cert auth role for ${kmsPluginAuthority} ${differences.join(', and ')}`;
}

/**
 * Makes Vault trust exactly these issuers for the vault-kms login. Writes only the role's `certificate` field, because the Temporal
 * worker's Vault policy allows no other field. Idempotent.
 */
export async function ensureLoginTrust(call: SecretCall, issuers: readonly string[]): Promise<void> {
  const { lacking, surplus, wanted } = await compareTrust(call, issuers);
  if (lacking.length === 0 && surplus === 0) return;
  const { client, token, cluster } = call;
  const body = { certificate: wanted.join('').trim() };
  await client.write({ path: kmsLoginRolePath(cluster), token, body, shape: z.unknown() });
}

async function compareTrust(call: SecretCall, issuers?: readonly string[]): Promise<TrustComparison> {
  const { client, token, cluster } = call;
  const stored = await client.read({ path: kmsLoginRolePath(cluster), token, shape: storedRole });
  if (stored === undefined) throw new CkeError(kmsNotPrepared(cluster));
  const authority = { ...call, authority: kmsPluginAuthority };
  const names = issuers ?? (await listIssuers(authority));
  const wanted = await Promise.all(names.map((name) => readIssuer(authority, name)));
  const trusted = new Set(splitPemBundle(stored.data.certificate));
  const lacking = names.filter((_, index) => !trusted.has(withoutWhitespace(wanted[index] ?? '')));
  return { lacking, surplus: trusted.size - (names.length - lacking.length), wanted };
}

const splitPemBundle = (bundle: string): string[] =>
  (bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/gu) ?? []).map(withoutWhitespace);

/** Removes whitespace from PEM, because the same certificate may be stored with different line breaks. */
const withoutWhitespace = (pem: string): string => pem.replaceAll(/\s/gu, '');
