import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';

/**
 * Activities that write records to the management etcd on behalf of a logged-in person. The person's own etcd user may not write these
 * records. Otherwise the person could forge the author's name, on which approvals rely.
 */
export interface PeopleActivities {
  setInventoryTemplate(input: { cluster: string; text: string; replaces: number; by: string }): Promise<void>;
  /** Deletes the stored definitions of user-defined Kubernetes objects. */
  deleteDefinitions(input: { cluster: string; keys: ResourceKey[]; by: string }): Promise<void>;
  /** Deletes a finished repair from the repair queue. */
  deleteRepair(input: { cluster: string; address: string }): Promise<void>;
}
