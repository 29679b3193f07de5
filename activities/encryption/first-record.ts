import type { Declaration } from '../../cluster/declaration/declaration.ts';
import {
  kmsCipher,
  providerOf,
  splitCipher,
  type Cipher,
  type LocalProvider,
} from '../../cluster/encryption/cipher.ts';
import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import type { Store } from '../store/store.ts';
import type { Stored } from '../store/value.ts';
import type { Vault } from '../vault/vault.ts';

export interface EncryptionRecordDeps {
  store: Pick<Store, 'encryption'>;
  vault: Pick<Vault, 'initialCiphers' | 'transitKey'>;
}

/** Records how a new cluster encrypts its Secrets, before any of the cluster's components starts. An existing record is left unchanged. */
export async function recordEncryption(
  { store, vault }: EncryptionRecordDeps,
  declaration: Declaration,
): Promise<void> {
  const { name: cluster, secrets_encryption } = declaration;
  if ((await store.encryption.get(cluster)) !== undefined) return;
  const provider = secrets_encryption?.provider;
  const initialCiphers =
    provider === 'kms'
      ? [kmsCipher((await vault.transitKey({ cluster })).latest)]
      : await initialLocalCiphers(vault, cluster, provider);
  await store.encryption.put(cluster, firstRecord(initialCiphers), { version: '0' });
}

async function initialLocalCiphers(
  vault: EncryptionRecordDeps['vault'],
  cluster: string,
  provider: LocalProvider | 'none' | undefined,
): Promise<Cipher[]> {
  const initialCiphers = await vault.initialCiphers({ cluster });
  const matching = initialCiphers.filter((cipher) => provider === undefined || providerOf(cipher) === provider);
  return matching.length > 0
    ? matching
    : initialCiphers.slice(0, 1).map((cipher) => withDeclaredProvider(cipher, provider));
}

/**
 * Returns a cipher with the same key and the declared provider.
 * Changing the provider is safe: `cke-client init` created the key, and nothing has used it yet.
 */
function withDeclaredProvider(cipher: Cipher, provider: LocalProvider | 'none' = 'none'): Cipher {
  const parts = splitCipher(cipher);
  return provider === 'none' || parts.provider === 'identity' ? 'identity' : `${provider} ${parts.key}`;
}

/**
 * Returns the cluster's encryption record, and creates the record if it is missing. A cluster without a record encrypts with the keys that
 * Vault had when the cluster was created.
 */
export async function ensureEncryptionRecord(
  { store, vault }: EncryptionRecordDeps,
  cluster: string,
): Promise<Stored<EncryptionRecord>> {
  const found = await store.encryption.get(cluster);
  if (found !== undefined) return found;
  const initialCiphers = await vault.initialCiphers({ cluster });
  return store.encryption.put(cluster, firstRecord(initialCiphers), { version: '0' });
}

/**
 * Sets `generation` to the highest N among the keys named `key-N`, so that new keys get higher numbers. Keys that were created by
 * Cybozu's CKE are named by a timestamp, and don't count.
 */
function firstRecord(settled: Cipher[]): EncryptionRecord {
  const numbers = settled.map((cipher) => Number(/ key-(\d{1,6})$/.exec(cipher)?.[1] ?? 0));
  return { generation: Math.max(1, ...numbers), settled };
}
