import { z } from 'zod';
import { authorities } from '../../cluster/certificates/certificate.ts';
import type { Authority } from '../../cluster/certificates/certificate.ts';
import { listIssuers } from '../certificates/vault/authority.ts';
import type { VaultClient } from './client.ts';
import { authorityMount, payloadsMount, secretsMount } from './paths.ts';
import { backdatingSeconds } from '../certificates/vault/roles.ts';

/** A call with the operator's token. */
export interface OperatorCall {
  client: VaultClient;
  token: string;
  cluster: string;
}

/** Lifetime of root certificates in hours: ten years. CAs are rotated long before they expire. */
const rootLifetimeHours = 87_600;

/**
 * A mount's default limit on certificate lifetime, in hours; raised if the declaration needs a longer lifetime. Vault enforces the limit,
 * so even somebody with a copy of the Temporal worker's Vault login can't get a longer-lived certificate.
 */
const defaultLimitHours = 8_784;

export interface Lifetimes {
  /** `certificates.lifetime_hours` of the declaration, or 0 if there is no declaration. */
  lifetimeHours: number;
}

const mountListAnswer = z.object({ data: z.record(z.string(), z.object({ type: z.string() })) });
const ignoredAnswer = z.unknown();

/** Enables the AppRole method, the six PKI mounts with their root CAs, and the KV mounts. Returns what was changed. */
export async function ensureMounts(call: OperatorCall, lifetimes: Lifetimes): Promise<string[]> {
  const { client, token } = call;
  const methods = await client.read({ path: 'sys/auth', token, shape: mountListAnswer });
  const present = await presentMounts(call);
  const changes: string[] = [];
  if (methods?.data['approle/'] === undefined) {
    await client.write({ path: 'sys/auth/approle', token, body: { type: 'approle' }, shape: ignoredAnswer });
    changes.push('enabled the auth method approle');
  }
  for (const authority of authorities)
    changes.push(...(await ensureAuthority(call, { authority, present, ...lifetimes })));
  for (const mount of [secretsMount(call.cluster), payloadsMount])
    changes.push(...(await ensureKeyValueMount(call, { mount, present })));
  return changes;
}

/** Paths of all mounts, each with a slash at its end. */
export async function presentMounts({ client, token }: OperatorCall): Promise<ReadonlySet<string>> {
  const mounts = await client.read({ path: 'sys/mounts', token, shape: mountListAnswer });
  return new Set(Object.keys(mounts?.data ?? {}));
}

/** Enables a key-value store (version 2), unless it exists. */
export async function ensureKeyValueMount(
  { client, token }: OperatorCall,
  { mount, present }: { mount: string; present: ReadonlySet<string> },
): Promise<string[]> {
  if (present.has(`${mount}/`)) return [];
  const body = { type: 'kv', options: { version: '2' }, description: 'cke: keys and other secrets' };
  await client.write({ path: `sys/mounts/${mount}`, token, body, shape: ignoredAnswer });
  return [`mounted ${mount}`];
}

/** Enables a PKI mount with a root, and limits the lifetime of its certificates. Returns what was changed. */
export async function ensureAuthority(
  call: OperatorCall,
  { authority, present, lifetimeHours }: Lifetimes & { authority: Authority; present: ReadonlySet<string> },
): Promise<string[]> {
  const { client, token, cluster } = call;
  const mount = authorityMount(cluster, authority);
  const limitHours = Math.max(Math.ceil(lifetimeHours), defaultLimitHours);
  const changes: string[] = [];
  if (present.has(`${mount}/`)) changes.push(...(await limitLifetime(call, { mount, limitHours })));
  else {
    const config = { max_lease_ttl: `${limitHours}h`, default_lease_ttl: '720h' };
    const body = { type: 'pki', config, description: `cke: ${authority} CA of ${cluster}` };
    await client.write({ path: `sys/mounts/${mount}`, token, body, shape: ignoredAnswer });
    changes.push(`mounted ${mount}`);
  }
  if ((await listIssuers({ ...call, authority })).length === 0) {
    await generateRoot(call, { mount, authority });
    changes.push(`generated the root of ${mount}`);
  }
  return changes;
}

const mountTuneAnswer = z.object({ data: z.object({ max_lease_ttl: z.number() }) });

/**
 * Sets the mount's limit on certificate lifetime to `limitHours`. Keeps a higher limit, because an operator may have chosen it.
 * The exception is a limit equal to the root's lifetime: older releases set that limit by default, and it restricts nothing.
 */
async function limitLifetime(
  { client, token }: OperatorCall,
  { mount, limitHours }: { mount: string; limitHours: number },
): Promise<string[]> {
  const path = `sys/mounts/${mount}/tune`;
  const currentHours = ((await client.read({ path, token, shape: mountTuneAnswer }))?.data.max_lease_ttl ?? 0) / 3600;
  if (currentHours >= limitHours && (currentHours !== rootLifetimeHours || limitHours === rootLifetimeHours)) return [];
  await client.write({ path, token, body: { max_lease_ttl: `${limitHours}h` }, shape: ignoredAnswer });
  return [`limited certificates of ${mount} to ${limitHours} hours`];
}

/**
 * Generates a root whose key never leaves Vault (C-07). The issuer name is fixed and Vault refuses duplicate names, so a second
 * `cke-client init` can't add a second root.
 */
async function generateRoot(
  { client, token, cluster }: OperatorCall,
  { mount, authority }: { mount: string; authority: Authority },
): Promise<void> {
  const body = { ...rootParameters(`${cluster} ${authority} CA`), issuer_name: 'root-1', key_name: 'root-1' };
  await client.write({ path: `${mount}/root/generate/internal`, token, body, shape: ignoredAnswer });
}

/** Parameters of our roots: EC P-256, ten years. Each root has a unique subject, because verifiers find a root by its subject. */
export function rootParameters(commonName: string) {
  return {
    common_name: commonName,
    key_type: 'ec',
    key_bits: 256,
    // `ttl` would be capped by the mount's limit; `not_after` is not.
    not_after: new Date(Date.now() + rootLifetimeHours * 3_600_000).toISOString().replace(/\.\d+/, ''),
    not_before_duration: `${backdatingSeconds}s`,
    exclude_cn_from_sans: true,
  };
}
