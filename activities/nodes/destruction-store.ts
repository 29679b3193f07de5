import { z } from 'zod';
import type { EtcdDataPolicy, Destruction, UncleanedNode } from '../../cluster/nodes/destruction.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from '../store/connection.ts';
import { clusterKeys } from '../store/keys.ts';
import { nextEpoch } from '../store/next-epoch.ts';
import {
  commit,
  deleteKey,
  deletePrefix,
  putJson,
  retryOnConflict,
  unchanged,
  type Guard,
} from '../store/transaction.ts';
import { readValue, type Stored } from '../store/value.ts';

/** Stores requests to destroy a cluster. While a cluster is being destroyed, no operation can start and no declaration is accepted. */
export interface Destructions {
  /** Returns the destruction request, or undefined if there was none or the cluster has been recreated since. */
  get(cluster: string): Promise<Destruction | undefined>;
  /**
   * Records the request and acquires a new fencing epoch, in one transaction. If a destruction is unfinished, returns its request instead.
   * If an earlier destruction could not clean some nodes, the new request lists these nodes so that they are retried.
   * @throws CkeError DeclarationMissing, StoreConflict
   */
  begin(cluster: string, request: { by: string; data: EtcdDataPolicy }): Promise<Destruction>;
  /**
   * Marks the destruction as finished and the declaration as destroyed. Deletes the pause, the approval policy, the unanswered approval
   * requests and the user-defined resources. Also deletes the cluster's records, unless `left` lists nodes that could not be cleaned.
   * @throws CkeError Fenced when the stored request has another epoch
   */
  conclude(cluster: string, result: { left: UncleanedNode[]; epoch: number }): Promise<Destruction>;
}

const schema = z.object({
  by: z.string(),
  at: z.iso.datetime(),
  data: z.enum(['trash', 'purge']),
  revision: z.int().positive(),
  epoch: z.int().positive(),
  finishedAt: z.iso.datetime().exactOptional(),
  left: z.array(z.object({ node: z.string(), because: z.string() })).exactOptional(),
});
const latestDeclarationSchema = z.object({ revision: z.int().positive() });
const approvalAnswerSchema = z.object({ answer: z.unknown().optional() });

/** etcd allows at most 128 operations in a transaction. */
const maxApprovalDeletes = 100;

export function readDestruction(
  connection: StoreConnection,
  cluster: string,
): Promise<Stored<Destruction> | undefined> {
  return readValue(connection, clusterKeys(cluster).destruction, schema);
}

/** Allows a write only while the cluster is neither being destroyed nor destroyed. Its error is CkeError ClusterDestroyed. */
export function notDestroyed(connection: StoreConnection, cluster: string): Guard {
  return {
    condition: unchanged(clusterKeys(cluster).destruction),
    async assert() {
      const destruction = await readDestruction(connection, cluster);
      if (destruction !== undefined) throw clusterDestroyedError(cluster, destruction.value);
    },
  };
}

export function storeDestructions(connection: StoreConnection, now: () => Date): Destructions {
  return {
    get: async (cluster) => (await readDestruction(connection, cluster))?.value,

    async begin(cluster, { by, data }) {
      const keys = clusterKeys(cluster);
      // The request and its epoch are two keys, so `updateRecord` can't write them.
      return retryOnConflict(keys.destruction, async () => {
        const existing = await readDestruction(connection, cluster);
        if (existing !== undefined && existing.value.finishedAt === undefined) return existing.value;
        const latestDeclaration = await readValue(connection, keys.latestDeclaration, latestDeclarationSchema);
        if (latestDeclaration === undefined) throw neverDeclaredError(cluster);
        const epoch = await readValue(connection, keys.epoch, z.int().nonnegative());
        const { revision } = latestDeclaration.value;
        const left = existing?.value.left;
        const at = now();
        const next = nextEpoch(epoch?.value, at);
        const request: Destruction = { by, at: at.toISOString(), data, revision, epoch: next, ...(left && { left }) };
        const done = await commit(
          connection,
          [
            unchanged(keys.epoch, epoch?.version),
            unchanged(keys.destruction, existing?.version),
            unchanged(keys.latestDeclaration, latestDeclaration.version),
          ],
          [putJson(keys.destruction, request), putJson(keys.epoch, request.epoch)],
        );
        return done ? request : 'conflict';
      });
    },

    async conclude(cluster, { left, epoch }) {
      const keys = clusterKeys(cluster);
      const existing = await readDestruction(connection, cluster);
      if (existing?.value.epoch !== epoch) throw supersededError(cluster, epoch);
      if (existing.value.finishedAt !== undefined) return existing.value;
      const ended = { ...existing.value, finishedAt: now().toISOString(), left };
      const unansweredKeys = await unansweredApprovalKeys(connection, cluster);
      const done = await commit(
        connection,
        [unchanged(keys.destruction, existing.version)],
        [
          putJson(keys.destruction, ended),
          putJson(keys.latestDeclaration, { revision: ended.revision, destroyed: true }),
          ...[keys.pause, keys.approvalPolicy].map(deleteKey),
          ...[keys.resources, keys.applied, keys.deletions].map(deletePrefix),
          ...unansweredKeys.map(deleteKey),
          ...(left.length === 0 ? [deletePrefix(keys.records)] : []),
        ],
      );
      if (!done) throw supersededError(cluster, epoch);
      return ended;
    },
  };
}

/**
 * Returns the keys of the unanswered approval requests. Answered requests stay for the history. A recreated cluster can't reuse their
 * answers, because an answer is valid for only one revision of the declaration, and revision numbers are not reused.
 */
async function unansweredApprovalKeys(connection: StoreConnection, cluster: string): Promise<string[]> {
  const { kvs } = await connection.read((client) => client.getAll().prefix(clusterKeys(cluster).approvals).exec());
  const unanswered = kvs.filter(
    ({ value }) => approvalAnswerSchema.safeParse(JSON.parse(value.toString())).data?.answer === undefined,
  );
  return unanswered.slice(0, maxApprovalDeletes).map(({ key }) => key.toString());
}

/**
 * The error for a cluster that is being destroyed or was destroyed. During the destruction, all operations and declarations are refused.
 * Afterwards, only a new declaration is accepted.
 */
export function clusterDestroyedError(cluster: string, { by, at, finishedAt }: Destruction): CkeError {
  return new CkeError({
    code: 'ClusterDestroyed',
    message:
      finishedAt === undefined
        ? `${cluster} is being destroyed: ${by} ordered it at ${at}`
        : `${cluster} was destroyed by ${by}, at ${finishedAt}`,
    fix:
      finishedAt === undefined
        ? `cke-client destroy --cluster ${cluster} continues the destruction and shows its progress; afterwards the name can be reused`
        : 'cke-client apply cluster.yaml builds a new cluster',
    remedy: 'never',
  });
}

function supersededError(cluster: string, epoch: number): CkeError {
  return new CkeError({
    code: 'Fenced',
    message: `${cluster}: this destruction was superseded by another request to destroy the cluster`,
    got: `epoch ${epoch}`,
    remedy: 'never',
  });
}

function neverDeclaredError(cluster: string): CkeError {
  return new CkeError({
    code: 'DeclarationMissing',
    message: `${cluster} has no declaration: there is nothing to destroy`,
    remedy: 'never',
  });
}
