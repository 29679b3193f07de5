import type { EtcdUser } from '../../cluster/etcd/user.ts';

/** Applications' access to the cluster's own etcd. */
export interface EtcdUserActivities {
  ensureEtcdUser(input: { cluster: string } & EtcdUser): Promise<void>;
}

/** Activities that change the servers during an SSH key rotation. They read the keys from Vault, so no key is passed. */
export interface SshKeyActivities {
  /** `servers` names the nodes and the bastion that use the common key; `own` names those that have their own key. */
  serversOfSshKey(input: { cluster: string }): Promise<{ servers: string[]; own: string[] }>;
  /** Adds the new key, and checks that the server accepts it. */
  authoriseNextKey(input: { cluster: string; node: string }): Promise<void>;
  /** Removes the old key, and checks that it is refused. Does nothing if the server does not accept the new key. */
  withdrawPreviousKey(input: { cluster: string; node: string }): Promise<void>;
}

/** Result for one server. */
export type ServerOutcome =
  { server: string; state: 'done' | 'has a key of its own' } | { server: string; state: 'failed'; because: string };
