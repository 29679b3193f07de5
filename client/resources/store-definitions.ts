import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import type { Session } from '../session/session.ts';
import { deleteSecretDataFromVault, secretsAmong } from './secret-data.ts';
import { prepareDefinition, type Definitions, type ResourceChanges } from './given-resources.ts';

interface StoreDefinitionsInput {
  cluster: string;
  /** The desired objects. Only those that `changes` lists are stored. */
  desired: ReadonlyMap<ResourceKey, KubernetesObject>;
  /** The definitions in the management etcd before this change. */
  stored: Definitions;
  changes: Pick<ResourceChanges, 'created' | 'changed'>;
  remove: ResourceKey[];
  /** The person who is recorded as the author of the change. */
  by: string;
}

/** Stores new and changed definitions, and deletes the definitions listed in `remove`. Returns how many were stored or deleted. */
export async function storeDefinitions(session: Session, input: StoreDefinitionsInput): Promise<number> {
  const { cluster, desired, stored, changes, remove, by } = input;
  const keysToStore = new Set<ResourceKey>([...changes.created, ...changes.changed.map(({ key }) => key)]);
  const put = new Map(
    await Promise.all(
      [...desired]
        .filter(([key]) => keysToStore.has(key))
        .map(async ([key, object]) => [key, await prepareDefinition(session, { cluster, wish: object, by })] as const),
    ),
  );
  const { resources } = session.store();
  if (put.size + remove.length > 0) await resources.change(cluster, { put, remove });
  await deleteSecretDataFromVault(session, cluster, secretsAmong(stored, remove));
  return put.size + remove.length;
}
