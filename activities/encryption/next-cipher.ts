import { kmsCipher, kmsVersion, providerOf, type Cipher } from '../../cluster/encryption/cipher.ts';
import { writingCipher, type EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Vault } from '../vault/vault.ts';

interface NextCipherInput {
  declaration: Declaration;
  record: EncryptionRecord;
  vault: Pick<Vault, 'ensureEncryptionKey' | 'ensureTransitVersionAfter' | 'transitKey'>;
}

/**
 * Creates the next encryption key for Secrets in Vault, or reuses the key of an interrupted attempt. The key is for the declared provider,
 * or for the current provider if none is declared. Returns the new cipher (`to`) and the number in the key's name (`generation`).
 */
export async function ensureNextCipher(
  input: NextCipherInput,
): Promise<Pick<EncryptionRecord, 'generation'> & { to: Cipher }> {
  const { declaration, record, vault } = input;
  const { name: cluster } = declaration;
  const { generation } = record;
  const provider = declaration.secrets_encryption?.provider ?? providerOf(writingCipher(record));
  if (provider === 'none') return { generation, to: 'identity' };
  if (provider === 'kms') return { generation, to: kmsCipher(await ensureNextTransitVersion(input)) };
  const key = `key-${generation + 1}`;
  await vault.ensureEncryptionKey({ cluster, key });
  return { generation: generation + 1, to: `${provider} ${key}` };
}

/** Rotates the transit key and returns its new version. If the cluster does not use kms yet, only returns the key's newest version. */
async function ensureNextTransitVersion({
  declaration: { name: cluster },
  record,
  vault,
}: NextCipherInput): Promise<number> {
  const currentVersion = kmsVersion(writingCipher(record));
  return currentVersion === undefined
    ? (await vault.transitKey({ cluster })).latest
    : vault.ensureTransitVersionAfter({ cluster, than: currentVersion });
}
