import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { usesKmsProvider } from '../../cluster/declaration/encryption-provider.ts';
import type { VaultUpkeepActivities } from '../contracts/operations.ts';
import { declarationOf } from '../reconcile/declarations.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';

interface MaintenanceDeps {
  vault: Pick<Vault, 'tidy' | 'renewSecretId'>;
  store: { declarations: Pick<Store['declarations'], 'get'> };
}

/** Daily maintenance of a cluster's mounts in Vault. */
export function vaultUpkeepActivities({ vault, store }: MaintenanceDeps): VaultUpkeepActivities {
  return {
    async tidyAuthority({ cluster, authority }) {
      // If the cluster does not use the encryption provider `kms`, the mount of the KMS plugin's CA might not exist.
      if (authority === kmsPluginAuthority && !(await usesKmsPlugin(store, cluster))) return;
      await vault.tidy({ cluster, authority });
    },
    renewSecretId: async ({ cluster }) => ({ secretId: await vault.renewSecretId({ cluster, when: 'due' }) }),
  };
}

async function usesKmsPlugin(store: MaintenanceDeps['store'], cluster: string): Promise<boolean> {
  const stored = await store.declarations.get(cluster, 'latest');
  return stored !== undefined && usesKmsProvider(declarationOf(cluster, stored));
}
