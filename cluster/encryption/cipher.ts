import { hasAsciiPrefix, kmsVersionsOf } from './kms-value.ts';

/** The providers that can encrypt a cluster's Secrets in etcd; `none` leaves them unencrypted. */
export const encryptionProviders = ['secretbox', 'aescbc', 'kms', 'none'] as const;

export type EncryptionProvider = (typeof encryptionProviders)[number];

/** Providers that encrypt, and therefore have a key. */
export type KeyedProvider = Exclude<EncryptionProvider, 'none'>;

/** Providers whose key is given to the API servers. */
export type LocalProvider = Exclude<KeyedProvider, 'kms'>;

/**
 * How API servers encrypt or decrypt Secrets: either a provider with the name of a key in Vault, or `identity` for no encryption. A
 * cipher never contains the key itself, because ciphers are written into container labels, stored records and Temporal payloads.
 * A `kms` cipher has two forms. Stored records name a version of Vault's transit key (`kms v3`). An API server's configuration names only
 * the plugin (`kms vault`), and the plugin reports the key version to the API server.
 */
export type Cipher = 'identity' | `${KeyedProvider} ${string}`;

export type SplitCipher = { provider: 'identity' } | { provider: KeyedProvider; key: string };

export function splitCipher(cipher: Cipher): SplitCipher {
  if (cipher === 'identity') return { provider: 'identity' };
  const space = cipher.indexOf(' ');
  return { provider: cipher.slice(0, space) as KeyedProvider, key: cipher.slice(space + 1) };
}

/** The provider of a cipher, as a declaration names it: `identity` becomes `none`. */
export function providerOf(cipher: Cipher): EncryptionProvider {
  const { provider } = splitCipher(cipher);
  return provider === 'identity' ? 'none' : provider;
}

export function isCipher(text: string): text is Cipher {
  return text === 'identity' || /^((secretbox|aescbc) \S+|kms v\d+)$/.test(text);
}

/**
 * The name under which API servers know the KMS plugin. Every value that is encrypted through the plugin contains this name in
 * etcd, whatever the key version.
 */
export const kmsPluginName = 'vault';

/** The `kms` cipher in an API server's configuration. It is the same for all versions of the transit key. */
export const kmsServerCipher: Cipher = `kms ${kmsPluginName}`;

export const kmsCipher = (version: number): Cipher => `kms v${version}`;

/** The version of the transit key in a recorded cipher (3 for `kms v3`); undefined for another provider. */
export function kmsVersion(cipher: Cipher): number | undefined {
  const found = /^kms v(\d+)$/.exec(cipher)?.[1];
  return found === undefined ? undefined : Number(found);
}

/** Prefix of every encrypted value in etcd. */
const encryptedPrefix = 'k8s:enc:';

/** Whether a value in etcd was encrypted with this cipher, given in its recorded form (such as `kms v3`). */
export function isWrittenWith(cipher: Cipher, value: Uint8Array): boolean {
  const parts = splitCipher(cipher);
  if (parts.provider === 'identity') return !hasAsciiPrefix(value, encryptedPrefix);
  if (parts.provider === 'kms') return isWrittenWithKmsVersion(cipher, value);
  return hasAsciiPrefix(value, `${encryptedPrefix}${parts.provider}:v1:${parts.key}:`);
}

/**
 * A KMS value refers to two key versions: the version in its key id, and the version that wrapped its data key. Both must equal the
 * cipher's version. If another version wrapped the data key, the value becomes unreadable when that version is dropped. If the key id
 * names another version, API servers treat the value as stale until it is rewritten.
 */
function isWrittenWithKmsVersion(cipher: Cipher, value: Uint8Array): boolean {
  const found = kmsVersionsOf(value, kmsPluginName);
  const version = kmsVersion(cipher);
  return found !== undefined && found.named === version && found.wrappedBy === version;
}

/**
 * Whether a value's key id names the cipher's key version, although an older version wrapped the value's data key. This happens if the
 * transit key is rotated just after the data key is wrapped. The API server considers such a value current, and would not rewrite it.
 */
export function hasStaleWrappedKey(cipher: Cipher, value: Uint8Array): boolean {
  const found = kmsVersionsOf(value, kmsPluginName);
  return found !== undefined && found.named === kmsVersion(cipher) && found.wrappedBy < found.named;
}
