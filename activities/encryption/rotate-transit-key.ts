import { kmsCipher, kmsVersion } from '../../cluster/encryption/cipher.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';

interface TransitRotationDeps {
  store: Pick<Store, 'encryption'>;
  vault: Pick<Vault, 'ensureTransitVersionAfter'>;
}

/**
 * Rotates the transit key a second time during a key change, to repair a race. Vault may wrap an API server's data key with the old
 * transit key version just before the first rotation. The API server then labels that data key with the new version's key id, although
 * the old version is needed to unwrap it. Only another rotation repairs this, because the API server replaces its data key only when the
 * key id changes.
 * @throws CkeError StoreConflict, or an error from Vault
 */
export async function rotateTransitKeyAgain({ store, vault }: TransitRotationDeps, cluster: string): Promise<void> {
  const stored = await store.encryption.get(cluster);
  const change = stored?.value.change;
  const version = change && kmsVersion(change.to);
  if (stored === undefined || change === undefined || version === undefined) return;
  const next = await vault.ensureTransitVersionAfter({ cluster, than: version });
  const { progress: _progress, ...rest } = change;
  const restartedChange = { ...rest, to: kmsCipher(next), stage: 'leading' as const };
  await store.encryption.put(cluster, { ...stored.value, change: restartedChange }, { version: stored.version });
}
