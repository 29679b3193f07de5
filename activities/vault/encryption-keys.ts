import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { z } from 'zod';
import { kmsEndpoint } from '../../cluster/components/vault-kms.ts';
import { splitCipher, type Cipher, type LocalProvider } from '../../cluster/encryption/cipher.ts';
import { CkeError } from '../../cluster/errors.ts';
import { encryptionKeyPath } from './paths.ts';
import { demandSecret, encryptionSecret, type SecretCall } from './secrets.ts';

/** Base64 of 32 bytes, as secretbox and aescbc need. */
const keySchema = z.object({ secret: z.string().min(1) });
/** Timeout of an API server for calls to vault-kms, which asks Vault. */
const kmsTimeout = '10s';

const storedKey = z.object({ data: z.object({ data: keySchema }) });

/** The ciphers that existed when the cluster was created, by name: made by init, or imported from CKE. */
export async function readFirstCiphers(call: SecretCall): Promise<`${LocalProvider} ${string}`[]> {
  const { provider, keys } = await demandSecret(call, { name: 'encryption', shape: encryptionSecret });
  return keys.map(({ name }) => `${provider} ${name}` as const);
}

/**
 * Creates a key, unless it exists. Our policy allows neither changing nor deleting keys, because old snapshots need them.
 * @throws CkeError VaultDenied, VaultSealed and others
 */
export async function ensureEncryptionKey(call: SecretCall, name: string): Promise<void> {
  if ((await readKey(call, name)) !== undefined) return;
  const { client, token, cluster } = call;
  const body = { options: { cas: 0 }, data: { secret: randomBytes(32).toString('base64') } };
  try {
    await client.write({ path: encryptionKeyPath(cluster, name), token, body, shape: z.unknown() });
  } catch (error) {
    // Another worker has just created the key, so that one is used.
    if ((await readKey(call, name)) === undefined) throw error;
  }
}

async function readKey({ client, token, cluster }: SecretCall, name: string): Promise<string | undefined> {
  const stored = await client.read({ path: encryptionKeyPath(cluster, name), token, shape: storedKey });
  return stored?.data.data.secret;
}

/**
 * YAML of a Kubernetes EncryptionConfiguration for Secrets with these ciphers, in order; by default those that existed when the cluster was
 * created, and `identity`.
 */
export async function readEncryptionConfiguration(call: SecretCall, ciphers?: readonly Cipher[]): Promise<string> {
  const first = await demandSecret(call, { name: 'encryption', shape: encryptionSecret });
  const providers: Record<string, unknown>[] = [];
  const add = (provider: LocalProvider, name: string, secret: string) => {
    const last = providers.at(-1)?.[provider] as { keys: unknown[] } | undefined;
    if (last === undefined) providers.push({ [provider]: { keys: [{ name, secret }] } });
    else last.keys.push({ name, secret });
  };
  for (const cipher of ciphers ?? [
    ...first.keys.map(({ name }) => `${first.provider} ${name}` as Cipher),
    'identity',
  ]) {
    const parts = splitCipher(cipher);
    if (parts.provider === 'identity') providers.push({ identity: {} });
    else if (parts.provider === 'kms') providers.push({ kms: kmsProvider(parts.key) });
    else {
      const known = first.keys.find(({ name }) => name === parts.key)?.secret;
      add(parts.provider, parts.key, known ?? (await readKey(call, parts.key)) ?? lost(call.cluster, parts.key));
    }
  }
  return stringify({
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  });
}

/** An API server only asks the plugin when it starts, for unknown data keys, and once a minute; not for each Secret. */
function kmsProvider(name: string) {
  return { apiVersion: 'v2', name, endpoint: kmsEndpoint, timeout: kmsTimeout };
}

/**
 * The error for a missing key. It must not be replaced by a new one, since the Secrets that the missing key encrypted would be unreadable.
 */
function lost(cluster: string, name: string): never {
  throw new CkeError({
    code: 'NotInitialised',
    message: `${cluster}: Vault does not hold the encryption key ${name}`,
    want: `${encryptionKeyPath(cluster, name)}, which Secrets in etcd need`,
    fix: `vault kv metadata get -mount=cke/${cluster}/secrets encryption-keys/${name}, then restore it from a version or from a backup of Vault`,
    remedy: 'retry',
  });
}
