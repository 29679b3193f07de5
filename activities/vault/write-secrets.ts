import { generateKeyPair, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import type { z } from 'zod';
import { type ValueChange, enableCasRequired, updateValue } from './kv.ts';
import { secretPath } from './paths.ts';
import type { SecretName } from './paths.ts';
import { encryptionSecret, serviceAccountSecret, sshSecret } from './secrets.ts';
import type { SecretCall } from './secrets.ts';

type Secret = Record<string, unknown>;

interface SecretUpdate<T extends Secret> extends ValueChange<T> {
  name: SecretName;
  shape: z.ZodType<T>;
}

function secretLocation({ client, token, cluster }: SecretCall, name: SecretName) {
  return { client, token, path: secretPath(cluster, name) };
}

/** Replaces a secret with `next(current value)`, by check-and-set. Returns `kept` if nothing had to be written. */
export async function updateSecret<T extends Secret>(call: SecretCall, { name, ...update }: SecretUpdate<T>) {
  return (await updateValue({ ...secretLocation(call, name), ...update })).done;
}

/** Creates the key pair for service-account tokens (RSA 2048) and the first encryption key for Secrets, unless they exist. */
export async function ensureGeneratedSecrets(call: SecretCall): Promise<string[]> {
  const pair = await updateSecret(call, {
    name: 'service-account',
    shape: serviceAccountSecret,
    next: async (present) => present ?? (await newServiceAccountPair()),
  });
  const encryption = await updateSecret(call, {
    name: 'encryption',
    shape: encryptionSecret,
    next: async (present) => present ?? newEncryptionSecret(),
  });
  for (const name of ['service-account', 'encryption'] as const) await enableCasRequired(secretLocation(call, name));
  return [
    ...(pair === 'written' ? ['generated the key pair of service accounts'] : []),
    ...(encryption === 'written' ? ['generated the first key for encryption at rest'] : []),
  ];
}

/** Generates a key pair for service-account tokens. It uses RSA 2048, which every verifier of Kubernetes tokens supports. */
export async function newServiceAccountPair() {
  const { publicKey, privateKey } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return { public_key: publicKey, private_key: privateKey };
}

function newEncryptionSecret(): z.infer<typeof encryptionSecret> {
  return { provider: 'secretbox', keys: [{ name: 'key-1', secret: randomBytes(32).toString('base64') }] };
}

/** Adds SSH private keys to those in Vault. `keys` maps a node's address, or the word `default`, to a private key. */
export async function storeSshKeys(call: SecretCall, keys: Record<string, string>): Promise<string[]> {
  if (Object.keys(keys).length === 0) return [];
  const next = async (present: Record<string, string> = {}) => ({ ...present, ...keys });
  const done = await updateSecret(call, { name: 'ssh', shape: sshSecret, next, whenDeleted: 'write again' });
  await enableCasRequired(secretLocation(call, 'ssh'));
  return done === 'written' ? [`stored the SSH private key for ${Object.keys(keys).join(', ')}`] : [];
}
