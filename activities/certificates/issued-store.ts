import { z } from 'zod';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { parseValue } from '../store/value.ts';

/** A client certificate that was issued to a person. Only that person has the private key. */
export interface IssuedRecord {
  /** When the certificate was issued, RFC 3339. */
  at: string;
  /** Who requested the certificate, e.g. `alice@bastion`. */
  by: string;
  /** The user and the groups in the certificate. */
  user: string;
  groups: string[];
  /** The service that accepts the certificate. If absent, the certificate is for the API servers. */
  opens?: 'etcd';
  serial: string;
  /** RFC 3339. */
  notAfter: string;
}

/** Records of issued client certificates. Each is kept for a year, which is longer than any certificate is valid. */
export interface IssuedRecords {
  append(cluster: string, record: IssuedRecord): Promise<void>;
  /** Returns up to `limit` records, newest first. */
  list(cluster: string, limit: number): Promise<IssuedRecord[]>;
}

const yearSeconds = 365 * 86_400;

const schema = z.object({
  at: z.iso.datetime(),
  by: z.string(),
  user: z.string(),
  groups: z.array(z.string()),
  opens: z.literal('etcd').exactOptional(),
  serial: z.string(),
  notAfter: z.string(),
});

export function storeIssued(connection: StoreConnection): IssuedRecords {
  return {
    async append(cluster, record) {
      const key = clusterKeys(cluster).issued(record.at, record.serial);
      await connection.write((client) =>
        client.lease(yearSeconds, { autoKeepAlive: false }).put(key).value(JSON.stringify(record)).exec(),
      );
    },
    async list(cluster, limit) {
      const { kvs } = await connection.read((client) =>
        client.getAll().prefix(clusterKeys(cluster).issuedAll).sort('Key', 'Descend').limit(limit).exec(),
      );
      return kvs.map(({ key, value }) => parseValue(key.toString(), value.toString(), schema));
    },
  };
}
