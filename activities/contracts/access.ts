import type { EtcdUser } from '../../cluster/access/etcd-user.ts';

/** Activities that give applications access to the cluster's own etcd. */
export interface EtcdUserActivities {
  ensureEtcdUser(input: { cluster: string } & EtcdUser): Promise<void>;
}

/** Activities that edit `authorized_keys` on the nodes and the bastion during an SSH key rotation. They read the keys from Vault. */
export interface SshKeyActivities {
  /** Lists the nodes and the bastion in two groups: `servers` (they use the cluster's shared key) and `own` (each has its own key). */
  serversOfSshKey(input: { cluster: string }): Promise<{ servers: string[]; own: string[] }>;
  /** Adds the new key, and checks that the server accepts it. */
  authoriseNextKey(input: { cluster: string; node: string }): Promise<void>;
  /** Removes the old key, and checks that the server now refuses it. Does nothing if the server does not accept the new key. */
  withdrawPreviousKey(input: { cluster: string; node: string }): Promise<void>;
}

/** The result of an SSH key rotation on one server. */
export type ServerOutcome =
  { server: string; state: 'done' | 'has a key of its own' } | { server: string; state: 'failed'; because: string };
