import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { AppliedResource } from '../../cluster/resources/user/applied.ts';
import type { KubernetesObject } from '../../cluster/resources/kubernetes-object.ts';
import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { issuedCertificateSchema } from '../certificates/certificate-schemas.ts';
import type { StoreConnection } from '../store/connection.ts';
import { notDestroyed } from '../nodes/destruction-store.ts';
import { fencedWrite } from '../store/epoch.ts';
import { clusterKeys } from '../store/keys.ts';
import { commit, deleteKey, putJson, putText, type Write } from '../store/transaction.ts';
import { parseValue, readValues } from '../store/value.ts';

/** A user's definition of a Kubernetes object. The data of a Secret is stored in Vault, not here. */
export interface StoredResource {
  object: KubernetesObject;
  /** Version of the Secret's data in Vault. Absent if the object is not a Secret. */
  secretVersion?: number;
  /** Who defined the object, e.g. `alice@bastion`. */
  by: string;
  /** When the object was defined (RFC 3339). */
  at: string;
}

export interface ResourceChange {
  put: ReadonlyMap<ResourceKey, StoredResource>;
  remove: readonly ResourceKey[];
  /** Who deletes the definitions. If deleting the objects from Kubernetes needs approval, this person counts as the requester. */
  by?: string;
}

/** Stores users' definitions of Kubernetes objects, and the results of applying them to the cluster. */
export interface Resources {
  /** Returns the etcd revision (`mod_revision`) of each definition, without reading its content. */
  revisions(cluster: string): Promise<Map<ResourceKey, string>>;
  /** Returns the definitions named in `keys` with their revisions, or all definitions if `keys` is omitted. */
  definitions(
    cluster: string,
    keys?: readonly ResourceKey[],
  ): Promise<Map<ResourceKey, { resource: StoredResource; revision: string }>>;
  /**
   * Stores a person's change and notifies the worker, which watches the key `resourcesChanged`. A large change is split into several
   * transactions, each of which is safe to repeat.
   * @throws CkeError ClusterDestroyed for a cluster that is being destroyed or was destroyed
   */
  change(cluster: string, change: ResourceChange): Promise<void>;
  /** Returns the recorded result of applying each object. If the definition was deleted afterwards, the result says by whom. */
  applied(cluster: string): Promise<Map<ResourceKey, AppliedResource>>;
  /** Records results of applying objects; `forget` deletes a record. @throws CkeError Fenced when the epoch is not the current one */
  putApplied(
    cluster: string,
    records: ReadonlyMap<ResourceKey, AppliedResource | 'forget'>,
    guard: { epoch: number },
  ): Promise<void>;
}

/** Limits for one transaction. etcd refuses more than 128 operations in a transaction, and requests above 1.5 MiB. */
const [maxBatchWrites, maxBatchBytes] = [100, 1_000_000];

const text = z.string();
const objectSchema = z.custom<KubernetesObject>((value) => typeof value === 'object' && value !== null);
const storedSchema: z.ZodType<StoredResource> = z.object({
  object: objectSchema,
  secretVersion: z.int().exactOptional(),
  by: text,
  at: z.iso.datetime(),
});
const appliedSchema: z.ZodType<AppliedResource> = z.object({
  apiVersion: text,
  namespace: text.exactOptional(),
  revision: text.exactOptional(),
  fields: text.exactOptional(),
  refused: z
    .object({ revision: text.exactOptional(), because: text, at: z.iso.datetime(), attempts: z.int().positive() })
    .exactOptional(),
  kept: z.literal(true).exactOptional(),
  passing: z.literal(true).exactOptional(),
  contested: z.object({ at: z.iso.datetime(), attempts: z.int().positive() }).exactOptional(),
  trusts: text.exactOptional(),
  certificate: issuedCertificateSchema.extend({ issuer: text.exactOptional() }).exactOptional(),
});

const deletionSchema = z.object({ by: text });

export function storeResources(connection: StoreConnection): Resources {
  return {
    async revisions(cluster) {
      const prefix = clusterKeys(cluster).resources;
      const { kvs } = await connection.read((client) =>
        client.kv.range({
          key: Buffer.from(prefix),
          range_end: Buffer.from(`${prefix.slice(0, -1)}0`),
          keys_only: true,
        }),
      );
      return new Map(kvs.map(({ key, mod_revision }) => [key.toString().slice(prefix.length), mod_revision]));
    },
    async definitions(cluster, keys) {
      const prefix = clusterKeys(cluster).resources;
      if (keys === undefined) return toDefinitions(await readValues(connection, prefix, storedSchema));
      const found = await Promise.all(
        keys.map(async (key) => {
          const { kvs } = await connection.read((client) => client.get(prefix + key).exec());
          return kvs.map(({ value, mod_revision: revision }) => {
            const resource = parseValue(prefix + key, value.toString(), storedSchema);
            return [key, { resource, revision }] as const;
          });
        }),
      );
      return new Map(found.flat());
    },
    async change(cluster, { put, remove, by }) {
      const keys = clusterKeys(cluster);
      const puts = [...put].map(([key, resource]) => putJson(keys.resources + key, resource));
      const removals = remove.map((key) => deleteKey(keys.resources + key));
      const deletionRecords = by === undefined ? [] : remove.map((key) => putJson(keys.deletions + key, { by }));
      const guard = notDestroyed(connection, cluster);
      for (const batch of inBatches([...puts, ...deletionRecords, ...removals])) {
        if (await commit(connection, [guard.condition], [...batch, putText(keys.resourcesChanged, 'changed')]))
          continue;
        await guard.assert();
        throw recreatedConflict(cluster);
      }
    },
    async applied(cluster) {
      const keys = clusterKeys(cluster);
      const [found, deletions] = await Promise.all([
        readValues(connection, keys.applied, appliedSchema),
        readValues(connection, keys.deletions, deletionSchema),
      ]);
      const deletedBy = (key: ResourceKey, { revision = '0' }: AppliedResource) => {
        const deletion = deletions.get(key);
        // A deletion that is older than the applied revision refers to an earlier definition of the object.
        return deletion && BigInt(deletion.version) > BigInt(revision) ? { deletedBy: deletion.value.by } : {};
      };
      return new Map([...found].map(([key, { value }]) => [key, { ...value, ...deletedBy(key, value) }]));
    },
    async putApplied(cluster, records, { epoch }) {
      const keys = clusterKeys(cluster);
      const writes = [...records].flatMap(([key, record]): Write[] => {
        if (record !== 'forget') return [putJson(keys.applied + key, record)];
        return [keys.applied, keys.deletions].map((prefix) => deleteKey(prefix + key));
      });
      for (const batch of inBatches(writes)) await fencedWrite(connection, { cluster, epoch }, batch);
    },
  };
}

function recreatedConflict(cluster: string): CkeError {
  return new CkeError({
    code: 'StoreConflict',
    message: `${cluster}: the cluster was recreated while its resources were being stored`,
    remedy: 'retry',
  });
}

function toDefinitions(found: Awaited<ReturnType<typeof readValues<StoredResource>>>) {
  return new Map([...found].map(([key, { value: resource, version: revision }]) => [key, { resource, revision }]));
}

function inBatches(writes: readonly Write[]): Write[][] {
  const batches: Write[][] = [];
  let batchBytes = Infinity;
  for (const write of writes) {
    const bytes = Buffer.byteLength(write.kind === 'put' ? write.text : '') + write.key.length;
    const last = batches.at(-1);
    if (last === undefined || last.length === maxBatchWrites || batchBytes + bytes > maxBatchBytes) {
      batches.push([write]);
      batchBytes = bytes;
    } else {
      last.push(write);
      batchBytes += bytes;
    }
  }
  return batches;
}
