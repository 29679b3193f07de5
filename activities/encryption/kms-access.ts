import { z } from 'zod';
import { canonicalJson } from '../../cluster/canonical.ts';
import { kmsUser } from '../../cluster/certificates/catalogue.ts';
import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { transitKeyName } from '../../cluster/components/specs/vault-kms.ts';
import { readAuthorityBundle } from '../certificates/vault/authority.ts';
import { ensureAuthority, type Lifetimes, presentMounts, type OperatorCall } from '../vault/mounts.ts';
import { kmsLoginMount, kmsLoginRolePath, kmsPolicyName, transitKeyPath, transitMount } from '../vault/paths.ts';
import { ruleText } from '../access/vault/policy.ts';

const ignoredAnswer = z.unknown();
const authMethodsAnswer = z.object({ data: z.record(z.string(), z.unknown()) });
const dataAnswer = z.object({ data: z.record(z.string(), z.unknown()) });

/**
 * Prepares Vault for the encryption provider `kms`. Needs an operator's token. Creates the transit key, a CA for the KMS plugin
 * (vault-kms), and a `cert` auth role that trusts that CA. The Temporal worker issues the plugin's certificates and could use one to log
 * in as the plugin, so the role is restricted to the networks in `from`. The worker can't lift this restriction, because its only right on
 * the role is to change the list of trusted CAs. Returns a description of each change. Idempotent.
 */
export async function ensureKmsAccess(
  call: OperatorCall,
  { from, ...lifetimes }: Lifetimes & { from: readonly string[] },
): Promise<string[]> {
  return [
    ...(await ensureTransitKey(call)),
    ...(await ensureAuthority(call, {
      authority: kmsPluginAuthority,
      present: await presentMounts(call),
      ...lifetimes,
    })),
    ...(await ensureLogin(call, from)),
  ];
}

async function ensureTransitKey(call: OperatorCall): Promise<string[]> {
  const { client, token, cluster } = call;
  const mount = transitMount(cluster);
  const changes: string[] = [];
  if (!(await presentMounts(call)).has(`${mount}/`)) {
    const body = { type: 'transit', description: `cke: wraps the data keys of ${cluster}` };
    await client.write({ path: `sys/mounts/${mount}`, token, body, shape: ignoredAnswer });
    changes.push(`mounted ${mount}`);
  }
  const path = transitKeyPath(cluster);
  if ((await client.read({ path, token, shape: dataAnswer })) === undefined) {
    await client.write({ path, token, body: { type: 'aes256-gcm96' }, shape: ignoredAnswer });
    changes.push('created the transit key for Secrets');
  }
  return changes;
}

async function ensureLogin(call: OperatorCall, cidrs: readonly string[]): Promise<string[]> {
  const { cluster } = call;
  const enabled = await ensureCertificateMethod(call, kmsLoginMount(cluster), `cke: vault-kms of ${cluster}`);
  const policy = kmsPolicyName(cluster);
  const written = await ensureWritten(call, {
    path: `sys/policies/acl/${policy}`,
    body: { policy: pluginPolicy(cluster) },
    what: `wrote the policy ${policy}`,
  });
  const certificate = await readAuthorityBundle({ ...call, authority: kmsPluginAuthority });
  const role = await ensureWritten(call, {
    path: kmsLoginRolePath(cluster),
    body: {
      certificate: certificate.trim(),
      allowed_common_names: [kmsUser],
      token_policies: [policy],
      token_no_default_policy: true,
      token_period: 3600,
      token_bound_cidrs: cidrs.map(withoutHostMask),
    },
    what: `allowed vault-kms to log in from ${cidrs.join(', ')}`,
  });
  return [...enabled, ...written, ...role];
}

/** Enables Vault's `cert` auth method at `mount`, if that mount is missing. Returns a description of each change. */
export async function ensureCertificateMethod(
  { client, token }: OperatorCall,
  mount: string,
  description: string,
): Promise<string[]> {
  const present = await client.read({ path: 'sys/auth', token, shape: authMethodsAnswer });
  if (present?.data[`${mount}/`] !== undefined) return [];
  await client.write({ path: `sys/auth/${mount}`, token, body: { type: 'cert', description }, shape: ignoredAnswer });
  return [`enabled the cert auth method at ${mount}`];
}

/** The policy lets the KMS plugin wrap and unwrap data keys, read the transit key's latest version number, and renew its own token. */
function pluginPolicy(cluster: string): string {
  const mount = transitMount(cluster);
  return [
    { path: `${mount}/encrypt/${transitKeyName}`, capabilities: ['update'] },
    { path: `${mount}/decrypt/${transitKeyName}`, capabilities: ['update'] },
    { path: transitKeyPath(cluster), capabilities: ['read'] },
    { path: 'auth/token/lookup-self', capabilities: ['read'] },
    { path: 'auth/token/renew-self', capabilities: ['update'] },
  ]
    .map(ruleText)
    .join('');
}

interface DesiredEntry {
  path: string;
  body: Record<string, unknown>;
  /** Describes the change for the operator, such as `wrote the policy NAME`. */
  what: string;
}

/** Writes `body` to the path, unless Vault already has these values. Returns `[what]` if it wrote them, otherwise an empty list. */
export async function ensureWritten(
  { client, token }: OperatorCall,
  { path, body, what }: DesiredEntry,
): Promise<string[]> {
  const present = await client.read({ path, token, shape: dataAnswer });
  const seen = Object.fromEntries(Object.keys(body).map((key) => [key, comparable(present?.data[key])]));
  const wanted = Object.fromEntries(Object.entries(body).map(([key, value]) => [key, comparable(value)]));
  if (canonicalJson(seen) === canonicalJson(wanted)) return [];
  await client.write({ path, token, body, shape: ignoredAnswer });
  return [what];
}

function comparable(value: unknown): unknown {
  if (typeof value === 'string') return value.trim();
  return Array.isArray(value) ? value.map(String).toSorted() : (value ?? []);
}

/** Strips `/32` or `/128` from a single address. Vault does the same to `token_bound_cidrs`, so `ensureWritten` sees no difference. */
export const withoutHostMask = (cidr: string): string => cidr.replace(cidr.includes(':') ? /\/128$/ : /\/32$/, '');
