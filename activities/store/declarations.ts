import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { rotatables, rotationStages } from '../../cluster/certificates/trust.ts';
import type { ClusterTrust } from '../../cluster/certificates/trust.ts';
import { kubernetesMinorFacts } from '../../cluster/declaration/versions/minors.ts';
import { CkeError } from '../../cluster/errors.ts';
import { clusterDestroyedError, readDestruction } from '../nodes/destruction-store.ts';
import type { StoreConnection } from './connection.ts';
import { clusterKeys, clusterOfKey, rootPrefix } from './keys.ts';
import { commit, deleteKey, deletePrefix, putJson, putText, unchanged } from './transaction.ts';
import { readValue } from './value.ts';
import type { Stored } from './value.ts';

const rotation = z.object({
  stage: z.enum(rotationStages),
  from: z.string().min(1),
  to: z.string().min(1),
  by: z.string(),
  startedAt: z.iso.datetime(),
  since: z.iso.datetime(),
  direction: z.enum(['forward', 'back']),
  /** Nodes that an operator has excluded from the rotation. */
  without: z.array(z.string()),
  pods: z.enum(['ask', 'restart', 'leave']),
  /** After a rollback: the name of the issuer that was dropped. */
  insteadOf: z.string().exactOptional(),
});

const settled = z.object({
  stage: z.literal('settled'),
  issuer: z.string().min(1),
  insteadOf: z.string().exactOptional(),
});

/** Schema of each CA's trusted issuers. They are stored with each revision of the declaration, next to its YAML text. */
const trustSchema: z.ZodType<ClusterTrust> = z.partialRecord(z.enum(rotatables), z.union([settled, rotation]));

export interface StoredDeclaration {
  /** Number of the revision, starting at 1 for each cluster. */
  revision: number;
  /** The YAML as the user wrote it. */
  text: string;
  /**
   * Exact Kubernetes version with which the text was accepted. Used if the text specifies no version. Absent in revisions stored by
   * release 0.1.0.
   */
  kubernetesVersion?: string;
  /** Tag of the etcd image for `kubernetesVersion`, e.g. `v3.7.4`. Absent in revisions stored by release 0.1.0. */
  etcd?: string;
  /**
   * Generation (version number) of the default values with which the text was accepted. Used if the text specifies no generation.
   * If neither the text nor this field gives a generation, the first generation is used.
   */
  defaults?: number;
  /** Who created this revision, by applying a text or by rotating a CA, e.g. `alice@bastion`. */
  by: string;
  /** Who originally applied the text. Set only if a CA rotation stored this revision. */
  appliedBy?: string;
  /**
   * Who set the inventory template from which the text was generated. Absent if the text was not generated, or if an older release stored
   * the revision.
   */
  templateBy?: string;
  /** RFC 3339. */
  at: string;
  /** Trusted CAs. Copied from revision to revision, and changed by rotations only. */
  trust?: ClusterTrust;
}

export interface PutDeclarationOptions {
  by: string;
  /** Who set the inventory template from which the text was generated. */
  templateBy?: string;
  /** Exact version of Kubernetes with which the text was validated. */
  kubernetesVersion: string;
  /** Generation (version number) of the default values with which the text was validated. */
  defaults: number;
  /** Revision on which the change is based, or 0 for the first declaration. If absent, the last writer wins. */
  expectedRevision?: number;
}

export type PutTrustOptions = Required<Pick<PutDeclarationOptions, 'by' | 'expectedRevision'>>;

/** The declarations of each cluster. The last 50 revisions are kept. */
export interface Declarations {
  /**
   * Stores a declaration as the next revision. If the latest revision has the same text, returns that revision, so the call is idempotent.
   * If the cluster was destroyed, the call creates a new cluster under the same name. In that case `expectedRevision` must be 0, and
   * revision numbers continue from those of the destroyed cluster.
   * @throws CkeError StoreConflict when `expectedRevision` is not the latest, or someone else wrote at the same time; ClusterDestroyed
   * while the cluster is being destroyed
   */
  put(cluster: string, text: string, options: PutDeclarationOptions): Promise<number>;
  /**
   * Stores a new revision that has the text of the latest revision and the given trusted CAs.
   * @throws CkeError StoreConflict when `expectedRevision` is not the latest
   */
  putTrust(cluster: string, trust: ClusterTrust, options: PutTrustOptions): Promise<number>;
  /** Returns undefined if the revision never existed or was deleted. A destroyed cluster has no latest revision. */
  get(cluster: string, revision: number | 'latest'): Promise<StoredDeclaration | undefined>;
  /** Names of all clusters, sorted. Destroyed clusters are omitted. */
  clusters(): Promise<string[]>;
}

const maxRevisions = 50;
/** Maximum size of a value in bytes. etcd refuses requests above 1.5 MiB. */
const maxValueBytes = 1_400_000;

/** The value of the key `latestDeclaration`: the number of the latest revision, and whether the cluster was destroyed. */
const pointerSchema = z.object({ revision: z.int().positive(), destroyed: z.literal(true).exactOptional() });
/** A text that is too long for one etcd value is stored as `{ gzip }`, in base64. Older releases refused texts of that length. */
const textSchema = z.union([
  z.string(),
  z.object({ gzip: z.base64() }).transform(({ gzip }) => gunzipSync(Buffer.from(gzip, 'base64')).toString()),
]);
const declarationSchema = z.object({
  revision: z.int().positive(),
  text: textSchema,
  kubernetesVersion: z.string().exactOptional(),
  etcd: z.string().exactOptional(),
  defaults: z.int().positive().exactOptional(),
  by: z.string(),
  appliedBy: z.string().exactOptional(),
  templateBy: z.string().exactOptional(),
  at: z.iso.datetime(),
  trust: trustSchema.exactOptional(),
});

export function storeDeclarations(connection: StoreConnection, now: () => Date): Declarations {
  return {
    async put(cluster, text, { by, templateBy, kubernetesVersion, defaults, expectedRevision }) {
      const destruction = await readDestruction(connection, cluster);
      if (destruction !== undefined && destruction.value.finishedAt === undefined)
        throw clusterDestroyedError(cluster, destruction.value);
      const pointer = await readLatestPointer(connection, cluster);
      const latest = pointer?.value.revision ?? 0;
      const previous = latest > 0 ? await readRevision(connection, cluster, latest) : undefined;
      const current = pointer?.value.destroyed ? 0 : latest;
      if (current > 0 && previous?.text === text) return current;
      if (expectedRevision !== undefined && expectedRevision !== current)
        throw conflict(cluster, current, expectedRevision);
      const trust = previous?.trust === undefined ? {} : { trust: previous.trust };
      const etcd = etcdTagOf(kubernetesVersion, current > 0 ? previous : undefined);
      const versions = { kubernetesVersion, etcd, defaults };
      const author = { by, ...(templateBy !== undefined && { templateBy }) };
      const next = { revision: latest + 1, text, ...versions, ...author, at: now().toISOString(), ...trust };
      return commitRevision(connection, cluster, {
        next,
        pointerModRevision: pointer?.version ?? '0',
        destructionModRevision: destruction?.version ?? '0',
      });
    },
    async putTrust(cluster, trust, { by, expectedRevision }) {
      const pointer = await readLatestPointer(connection, cluster);
      const latest = pointer?.value.revision ?? 0;
      if (expectedRevision !== latest) throw conflict(cluster, latest, expectedRevision);
      const previous = await readRevision(connection, cluster, latest);
      if (pointer === undefined || previous === undefined) throw conflict(cluster, latest, expectedRevision);
      const appliedBy = previous.appliedBy ?? previous.by;
      const next = { ...previous, revision: latest + 1, by, appliedBy, at: now().toISOString(), trust };
      return commitRevision(connection, cluster, {
        next,
        pointerModRevision: pointer.version,
        destructionModRevision: '0',
      });
    },
    async get(cluster, revision) {
      if (revision !== 'latest') return readRevision(connection, cluster, revision);
      const pointer = await readLatestPointer(connection, cluster);
      return pointer && !pointer.value.destroyed
        ? readRevision(connection, cluster, pointer.value.revision)
        : undefined;
    },
    clusters: () => listClusters(connection),
  };
}

/** Returns the etcd image tag for a new revision. The tag changes only when the Kubernetes version changes. */
function etcdTagOf(kubernetesVersion: string, previous: StoredDeclaration | undefined): string {
  const previousTag = previous?.kubernetesVersion === kubernetesVersion ? previous.etcd : undefined;
  return previousTag ?? kubernetesMinorFacts(kubernetesVersion).etcd;
}

interface Commit {
  next: StoredDeclaration;
  /** Mod revision that the key `latestDeclaration` had when it was read. */
  pointerModRevision: string;
  /** Mod revision of the cluster's destruction record, or `0` if there is no record. Recreating the cluster deletes the record. */
  destructionModRevision: string;
}

/** Makes `next` the latest revision, or throws StoreConflict if another writer committed first. */
async function commitRevision(
  connection: StoreConnection,
  cluster: string,
  { next, pointerModRevision, destructionModRevision }: Commit,
): Promise<number> {
  const { revision } = next;
  const value = serializeRevision(next);
  if (Buffer.byteLength(value) > maxValueBytes) throw tooLong(cluster, Buffer.byteLength(value));
  const keys = clusterKeys(cluster);
  const done = await commit(
    connection,
    [unchanged(keys.latestDeclaration, pointerModRevision), unchanged(keys.destruction, destructionModRevision)],
    [
      putText(keys.declaration(revision), value),
      putJson(keys.latestDeclaration, { revision }),
      { kind: 'delete range', key: keys.declarations, end: keys.declaration(Math.max(0, revision + 1 - maxRevisions)) },
      // Records of the destroyed cluster don't apply to the new one.
      ...(destructionModRevision === '0' ? [] : [deleteKey(keys.destruction), deletePrefix(keys.records)]),
    ],
  );
  if (!done) throw conflict(cluster, revision, revision - 1);
  return revision;
}

function serializeRevision(stored: StoredDeclaration): string {
  const plain = JSON.stringify(stored);
  if (Buffer.byteLength(plain) <= maxValueBytes) return plain;
  return JSON.stringify({ ...stored, text: { gzip: gzipSync(stored.text).toString('base64') } });
}

function readLatestPointer(
  connection: StoreConnection,
  cluster: string,
): Promise<Stored<z.infer<typeof pointerSchema>> | undefined> {
  return readValue(connection, clusterKeys(cluster).latestDeclaration, pointerSchema);
}

async function readRevision(
  connection: StoreConnection,
  cluster: string,
  revision: number,
): Promise<StoredDeclaration | undefined> {
  return (await readValue(connection, clusterKeys(cluster).declaration(revision), declarationSchema))?.value;
}

/** Lists the clusters by jumping from one cluster's key prefix to the next, so the cost does not depend on how many keys each has. */
async function listClusters(connection: StoreConnection): Promise<string[]> {
  const clusters: string[] = [];
  let start = rootPrefix;
  for (;;) {
    const { kvs } = await connection.read((client) =>
      client
        .getAll()
        .inRange({ start, end: prefixRangeEnd(rootPrefix) })
        .sort('Key', 'Ascend')
        .limit(1)
        .exec(),
    );
    const cluster = clusterOfKey(kvs[0]?.key.toString() ?? '');
    if (cluster === undefined) return clusters;
    const pointer = await readLatestPointer(connection, cluster);
    if (pointer !== undefined && !pointer.value.destroyed) clusters.push(cluster);
    start = prefixRangeEnd(clusterKeys(cluster).prefix);
  }
}

/** The first key that sorts after all keys with this prefix. The prefix must end in a slash. */
const prefixRangeEnd = (prefix: string): string => `${prefix.slice(0, -1)}0`;

function conflict(cluster: string, found: number, expected: number): CkeError {
  return new CkeError({
    code: 'StoreConflict',
    message: `the declaration of ${cluster} was changed by someone else in the meantime`,
    got: `revision ${found}`,
    want: `revision ${expected}, on which this change is based`,
    fix: 'cke-client plan cluster.yaml shows what would change now; then apply again',
    remedy: 'never',
  });
}

function tooLong(cluster: string, bytes: number): CkeError {
  return new CkeError({
    code: 'DeclarationRefused',
    message: `the declaration of ${cluster} is too long to be stored`,
    got: `${bytes} bytes`,
    want: `at most ${maxValueBytes} bytes`,
    remedy: 'never',
  });
}
