import { z } from 'zod';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { parseValue } from '../store/value.ts';

/** One stage in the rotation of the SSH key that is used to log in to the nodes. */
export interface LoginKeyRecord {
  /** When the stage was reached, RFC 3339. */
  at: string;
  /** Who requested the rotation, e.g. `alice@bastion`. */
  by: string;
  /** `used` means that logins now use the new key. `alone` means that the old key has been removed from all nodes and the bastion. */
  change: 'used' | 'alone';
  /** Fingerprint of the new key, as `ssh-keygen -l` prints it. */
  fingerprint: string;
}

/** Records of who rotated the SSH key, and when. The records are never pruned, because rotations are rare. */
export interface LoginKeys {
  append(cluster: string, record: LoginKeyRecord): Promise<void>;
  /** All records, the oldest first. */
  list(cluster: string): Promise<LoginKeyRecord[]>;
}

const schema = z.object({
  at: z.iso.datetime(),
  by: z.string(),
  change: z.enum(['used', 'alone']),
  fingerprint: z.string(),
});

export function storeLoginKeys(connection: StoreConnection): LoginKeys {
  return {
    async append(cluster, record) {
      const key = clusterKeys(cluster).loginKey(record.at);
      await connection.write((client) => client.put(key).value(JSON.stringify(record)).exec());
    },
    async list(cluster) {
      const { kvs } = await connection.read((client) =>
        client.getAll().prefix(clusterKeys(cluster).loginKeys).sort('Key', 'Ascend').exec(),
      );
      return kvs.map(({ key, value }) => parseValue(key.toString(), value.toString(), schema));
    },
  };
}
