import { isSecret } from '../../cluster/resources/user/definition.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { Session } from '../session/session.ts';
import { secretNamespaceAndName, type Definitions } from './given-resources.ts';

/** Returns the keys that refer to Secrets. The data of Secrets are kept in Vault. */
export function secretsAmong(defined: Definitions, keys: readonly ResourceKey[]): ResourceKey[] {
  return keys.filter((key) => {
    const object = defined.get(key)?.resource.object;
    return object !== undefined && isSecret(object);
  });
}

/**
 * Deletes the data of the given Secrets from Vault. Skips any Secret whose definition still exists or has been recreated.
 */
export async function deleteSecretDataFromVault(
  session: Session,
  cluster: string,
  keys: readonly ResourceKey[],
): Promise<void> {
  const defined = await session.store().resources.revisions(cluster);
  for (const key of keys.filter((one) => !defined.has(one)))
    await session.vault().removeResourceSecret({ cluster, ...secretNamespaceAndName(key) });
}
