import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import { notInitialised } from '../certificates/vault/authority.ts';
import type { VaultClient } from './client.ts';
import { readVaultValue } from './kv.ts';
import { bucketSecretPath, secretPath, secretsMount } from './paths.ts';
import type { SecretName } from './paths.ts';

export interface SecretCall {
  client: VaultClient;
  token: string;
  cluster: string;
}

/** SSH private keys, PEM or OpenSSH, by node address; the entry `default` applies to all other nodes. */
export const sshSecret = z.record(z.string(), z.string());

const pair = z.object({ public_key: z.string(), private_key: z.string() });

/**
 * Key pairs (PEM) for service-account tokens, shared by all control planes. The first pair is at the top level. Pairs added by rotations
 * are in `others`.
 */
export const serviceAccountSecret = pair.extend({ others: z.record(z.string(), pair).optional() });

/** The name by which rotations refer to the first key pair. */
export const firstTokenKey = 'key-1';

/**
 * The cluster's initial encryption keys for Secrets. The first key in the list is used to encrypt. Keys added later have their own Vault
 * paths.
 */
export const encryptionSecret = z.object({
  provider: z.enum(['secretbox', 'aescbc']),
  /** `secret` is base64 of 32 bytes. */
  keys: z.array(z.object({ name: z.string(), secret: z.base64().refine(is32Bytes) })).min(1),
});

function is32Bytes(text: string): boolean {
  return Buffer.from(text, 'base64').length === 32;
}

/** Holds `signing_key`, which all notification webhooks share, and the secret URLs of those webhooks by entry name. */
export const notificationSecret = z.record(z.string(), z.string());

/** Logins for private registries as `USERNAME:PASSWORD`, by entry name. */
export const registriesSecret = z.record(z.string(), z.string());

/** Returns a secret's latest value and version number, or undefined if the secret was never written or is deleted. */
export async function readSecret<T>(
  { client, token, cluster }: SecretCall,
  { name, shape }: { name: SecretName; shape: z.ZodType<T> },
): Promise<{ value: T; version: number } | undefined> {
  return readVaultValue({ client, token, path: secretPath(cluster, name), shape });
}

/** @throws CkeError NotInitialised when the secret does not exist */
export async function requireSecret<T>(
  call: SecretCall,
  wanted: { name: SecretName; shape: z.ZodType<T> },
): Promise<T> {
  const found = await readSecret(call, wanted);
  if (found === undefined) throw notInitialised(call.cluster, `the secret ${wanted.name} does not exist`);
  return found.value;
}

/**
 * The SSH key for a node, from the secret `ssh`. Throws CkeError NotInitialised when there is neither a key for the address nor a default
 * key.
 */
export function sshKeyFor(cluster: string, keys: Record<string, string>, address: string): string {
  const key = keys[address] ?? keys['default'];
  if (key === undefined) throw notInitialised(cluster, `there is no SSH key for ${address}, and no default`);
  return key;
}

/** Reads the secret `notifications`. If nothing was stored, returns an empty object, and webhooks are sent unsigned. */
export async function readNotificationSecrets(call: SecretCall): Promise<Record<string, string>> {
  return (await readSecret(call, { name: 'notifications', shape: notificationSecret }))?.value ?? {};
}

/** Reads the login for a private registry. Throws CkeError RegistryRefused when the entry is missing or malformed. */
export async function readRegistryLogin(
  call: SecretCall,
  entry: string,
): Promise<{ username: string; password: string }> {
  const logins = (await readSecret(call, { name: 'registries', shape: registriesSecret }))?.value ?? {};
  const text = logins[entry]?.replace(/\r?\n$/, '');
  const colon = text?.indexOf(':') ?? -1;
  if (text === undefined || colon < 1)
    throw noLogin(call.cluster, entry, text === undefined ? 'missing' : 'unreadable');
  return { username: text.slice(0, colon), password: text.slice(colon + 1) };
}

function noLogin(cluster: string, entry: string, state: 'missing' | 'unreadable'): CkeError {
  return new CkeError({
    code: 'RegistryRefused',
    message: `the login named ${entry} in the declaration's private_registries can't be used`,
    got: state === 'missing' ? 'the secret "registries" has no such entry' : 'an entry in a different format',
    want: 'USERNAME:PASSWORD',
    fix: `vault kv patch -mount=${secretsMount(cluster)} registries ${entry}=@FILE (use vault kv put if the secret does not exist yet)`,
    remedy: 'never',
  });
}

/** Returns the named service-account key pairs, by default the first pair. Throws CkeError NotInitialised when a pair is missing. */
export async function readServiceAccountKeys(
  call: SecretCall,
  names: readonly string[] = [firstTokenKey],
): Promise<{ publicKey: string; privateKey: string }[]> {
  const { others = {}, ...first } = await requireSecret(call, { name: 'service-account', shape: serviceAccountSecret });
  return names.map((name) => {
    const found = others[name] ?? (name === firstTokenKey ? first : undefined);
    if (found === undefined) throw notInitialised(call.cluster, `the secret service-account has no pair ${name}`);
    return { publicKey: found.public_key, privateKey: found.private_key };
  });
}

/** Credentials of a backup bucket. Outside Vault they are kept only in memory. */
export interface BucketCredentials {
  accessKeyId: string;
  secretAccessKey: string;
}

const bucketSecret = z.object({ access_key_id: z.string().min(1), secret_access_key: z.string().min(1) });

/** Credentials of the bucket for backups. Throws CkeError NotInitialised when there are none. */
export async function readBucketSecret(
  { client, token, cluster }: SecretCall,
  entry: string,
): Promise<BucketCredentials> {
  const found = await readVaultValue({ client, token, path: bucketSecretPath(cluster, entry), shape: bucketSecret });
  if (found !== undefined)
    return { accessKeyId: found.value.access_key_id, secretAccessKey: found.value.secret_access_key };
  throw new CkeError({
    code: 'NotInitialised',
    message: `${cluster}: Vault has no credentials named ${entry} for the backup bucket`,
    fix: `vault kv put -mount=${secretsMount(cluster)} backups/${entry} access_key_id=… secret_access_key=…`,
    remedy: 'retry',
  });
}
