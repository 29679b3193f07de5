import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';

/**
 * The worker writes these records to the management etcd on behalf of logged-in people. Approvals depend on the names in the records, so
 * people's own etcd users may not write them.
 */
export interface PeopleActivities {
  setInventoryTemplate(input: { cluster: string; text: string; replaces: number; by: string }): Promise<void>;
  /** Deletes the stored definitions of user-defined Kubernetes objects. */
  deleteDefinitions(input: { cluster: string; keys: ResourceKey[]; by: string }): Promise<void>;
  /** Deletes the entry of a repair that is over. */
  deleteRepair(input: { cluster: string; address: string }): Promise<void>;
}
