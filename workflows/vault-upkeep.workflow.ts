import { authorities, pluginAuthority } from '../cluster/certificates/certificate.ts';
import { lookingActivities } from './proxies.ts';

/**
 * Daily maintenance of Vault for one cluster. Started by the Temporal Schedule `cluster/<name>/vault`, which init and apply create; ends
 * when it is done. Authorities are tidied one after the other, since Vault tidies in the background.
 */
export async function vaultUpkeep({ cluster }: { cluster: string }): Promise<{ secretId: 'kept' | 'renewed' }> {
  const renewal = await lookingActivities.renewSecretId({ cluster });
  for (const authority of [...authorities, pluginAuthority])
    await lookingActivities.tidyAuthority({ cluster, authority });
  return renewal;
}
