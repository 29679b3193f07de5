import { authorities, kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { generalActivities } from '../proxies.ts';

/**
 * Runs the daily Vault maintenance for one cluster: renews the AppRole secret-id if it is due, and tidies the CAs. Started by the Temporal
 * Schedule `cluster/<name>/vault`, which `cke-client init` and `cke-client apply` create. The tidy requests are sent one at a time. That
 * is fast enough, because each request only starts a background job in Vault.
 */
export async function vaultUpkeep({ cluster }: { cluster: string }): Promise<{ secretId: 'kept' | 'renewed' }> {
  const renewal = await generalActivities.renewSecretId({ cluster });
  for (const authority of [...authorities, kmsPluginAuthority])
    await generalActivities.tidyAuthority({ cluster, authority });
  return renewal;
}
