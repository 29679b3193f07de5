import { z } from 'zod';
import { canonicalJson } from '../../cluster/canonical.ts';
import { issuedCertificateSchema, reissueOrderSchema } from '../certificates/certificate-schemas.ts';
import { components, type Component } from '../../cluster/components/component.ts';
import { CkeError } from '../../cluster/errors.ts';
import type {
  ClusterRecords,
  DrainRecord,
  EnrolledNode,
  EtcdRecord,
  OwnedAttributes,
  ReloadedCertificates,
} from '../../cluster/observation.ts';
import type { StoreConnection } from './connection.ts';
import { fencedWrite, underEpoch } from './epoch.ts';
import { encryptionSchema } from '../encryption/encryption-store.ts';
import { clusterKeys } from './keys.ts';
import { leaseSchema } from './leases.ts';
import { pauseSchema } from './pause.ts';
import { storedRebootSchema } from '../maintenance/reboot-store.ts';
import { storedRepairSchema } from '../maintenance/repair-store.ts';
import { commit, deleteKey, putJson, unchanged } from './transaction.ts';
import { parseValue, readValue } from './value.ts';

/** The record of a cluster's etcd members, and its version. The next write must supply this version, for compare-and-swap. */
export interface VersionedEtcdRecord {
  record: EtcdRecord;
  version: string;
}

/** The records of one node. A field is undefined if that record does not exist. */
export interface NodeRecords {
  /** How to reach the node. */
  enrolled: EnrolledNode | undefined;
  /** The labels, annotations and taints that this program manages. */
  owned: OwnedAttributes | undefined;
  drain: DrainRecord | undefined;
}

/** Stores facts about a cluster that can't be observed. Every write checks the epoch, a fencing token (rule E-03 in docs/reference/rules.md). */
export interface Records {
  /**
   * Reads all records of a cluster in one call. A large cluster has megabytes of records, so steps that run on many nodes call `ofNode`
   * instead.
   */
  all(cluster: string): Promise<ClusterRecords>;
  ofNode(cluster: string, node: string): Promise<NodeRecords>;
  getEtcdRecord(cluster: string): Promise<VersionedEtcdRecord>;
  /**
   * Replaces the record that was read with `version`. Also succeeds if the stored record already equals `record`.
   * @returns the new version
   */
  putEtcdRecord(cluster: string, record: EtcdRecord, guard: { version: string; epoch: number }): Promise<string>;
  /**
   * Records which labels, annotations and taints of a Node object this program manages.
   * @throws CkeError Fenced when the epoch is not the current one
   */
  putOwnedAttributes(cluster: string, node: string, owned: OwnedAttributes, guard: { epoch: number }): Promise<void>;
  /** Records the CNI configuration that was installed on a node. @throws CkeError Fenced when the epoch is not the current one */
  putCniConfiguration(cluster: string, node: string, text: string, guard: { epoch: number }): Promise<void>;
  /**
   * Records how to reach a node, so that this program can still connect to it after its removal from the declaration.
   * @throws CkeError Fenced when the epoch is not the current one
   */
  enrolNode(cluster: string, node: string, enrolled: EnrolledNode, guard: { epoch: number }): Promise<void>;
  /** Records the progress of a node's drain. @throws CkeError Fenced when the epoch is not the current one */
  putDrain(cluster: string, node: string, drain: DrainRecord, guard: { epoch: number }): Promise<void>;
  /** Records the certificates that a running container has reloaded. @throws CkeError Fenced when the epoch is not the current one */
  putReloadedCertificates(
    cluster: string,
    target: { node: string; component: Component },
    reloaded: ReloadedCertificates,
    guard: { epoch: number },
  ): Promise<void>;
  /** Deletes the record of a drain. @throws CkeError Fenced when the epoch is not the current one */
  removeDrain(cluster: string, node: string, guard: { epoch: number }): Promise<void>;
  /** Deletes all records of a node. @throws CkeError Fenced when the epoch is not the current one */
  removeNode(cluster: string, node: string, guard: { epoch: number }): Promise<void>;
}

const membershipSchema = z.object({
  directory: z.string().min(1),
  memberId: z.string().exactOptional(),
  state: z.enum(['first-start', 'settled', 'removed']),
});
const restoreSchema = z.object({
  place: z.string().min(1),
  digest: z.string().min(1),
  by: z.string(),
  at: z.iso.datetime(),
  before: z.record(z.string(), z.string()),
});
const etcdRecordSchema = z.discriminatedUnion('state', [
  z.object({ state: z.literal('never') }),
  z.object({
    state: z.enum(['started', 'done']),
    token: z.string().min(1),
    memberships: z.record(z.string(), membershipSchema),
    restore: restoreSchema.exactOptional(),
  }),
]);
const ownedSchema = z.object({
  labels: z.array(z.string()),
  annotations: z.array(z.string()),
  taints: z.array(z.string()),
});

const enrolledSchema = z.object({
  address: z.string().min(1),
  user: z.string().min(1),
  control_plane: z.boolean(),
  ssh: z.object({ port: z.number(), host_key: z.string().exactOptional() }),
});
const drainSchema = z.object({
  purpose: z.enum(['departure', 'upgrade', 'reboot', 'repair']).exactOptional(),
  before: z.enum(['schedulable', 'cordoned']).exactOptional(),
  since: z.string(),
  at: z.string(),
  refused: z.array(z.object({ pod: z.string(), because: z.string() })),
  asked: z.number().exactOptional(),
});

const reloadedCertificatesSchema = z.object({
  containerId: z.string().min(1),
  certificates: z.array(issuedCertificateSchema),
});

export function storeRecords(connection: StoreConnection): Records {
  const getEtcdRecord = async (cluster: string): Promise<VersionedEtcdRecord> => {
    const found = await readValue(connection, clusterKeys(cluster).etcdRecord, etcdRecordSchema);
    return found ? { record: found.value, version: found.version } : { record: { state: 'never' }, version: '0' };
  };
  return {
    all: (cluster) => readAll(connection, cluster),
    async ofNode(cluster, node) {
      const keys = clusterKeys(cluster);
      const [enrolled, owned, drain] = await Promise.all([
        readValue(connection, keys.enrolledNode(node), enrolledSchema),
        readValue(connection, keys.ownedAttributes(node), ownedSchema),
        readValue(connection, keys.drain(node), drainSchema),
      ]);
      return { enrolled: enrolled?.value, owned: owned?.value, drain: drain?.value };
    },
    getEtcdRecord,
    async putEtcdRecord(cluster, record, { version, epoch }) {
      const key = clusterKeys(cluster).etcdRecord;
      const guard = underEpoch(connection, cluster, epoch);
      const done = await commit(connection, [unchanged(key, version), guard.condition], [putJson(key, record)]);
      const found = await getEtcdRecord(cluster);
      if (canonicalJson(found.record) === canonicalJson(record)) return found.version;
      if (!done) await guard.assert();
      throw recordConflict(cluster);
    },
    putOwnedAttributes: async (cluster, node, owned, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [putJson(clusterKeys(cluster).ownedAttributes(node), owned)]),
    putCniConfiguration: async (cluster, node, text, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [putJson(clusterKeys(cluster).cniConfiguration(node), text)]),
    enrolNode: async (cluster, node, enrolled, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [putJson(clusterKeys(cluster).enrolledNode(node), enrolled)]),
    putDrain: async (cluster, node, drain, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [putJson(clusterKeys(cluster).drain(node), drain)]),
    putReloadedCertificates: async (cluster, { node, component }, reloaded, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [
        putJson(clusterKeys(cluster).reloadedCertificates(component, node), reloaded),
      ]),
    removeDrain: async (cluster, node, { epoch }) =>
      fencedWrite(connection, { cluster, epoch }, [deleteKey(clusterKeys(cluster).drain(node))]),
    async removeNode(cluster, node, { epoch }) {
      const keys = clusterKeys(cluster);
      const ofNode = [
        keys.enrolledNode,
        keys.drain,
        keys.reboot,
        keys.lease,
        keys.ownedAttributes,
        keys.cniConfiguration,
      ];
      await fencedWrite(connection, { cluster, epoch }, [
        ...components.map((component) => deleteKey(keys.reloadedCertificates(component, node))),
        ...ofNode.map((keyOf) => deleteKey(keyOf(node))),
      ]);
    },
  };
}

async function readAll(connection: StoreConnection, cluster: string): Promise<ClusterRecords> {
  const keys = clusterKeys(cluster);
  const { kvs } = await connection.read((client) => client.getAll().prefix(keys.records).exec());
  const found = kvs.map((kv) => ({ key: kv.key.toString(), text: kv.value.toString() }));
  const byNode = <T>(keyOf: (node: string) => string, schema: z.ZodType<T>): Record<string, T> => {
    const prefix = keyOf('-').slice(0, -1);
    const matching = found.filter(({ key }) => key.startsWith(prefix));
    return Object.fromEntries(
      matching.map(({ key, text }) => [key.slice(prefix.length), parseValue(key, text, schema)]),
    );
  };
  const etcd = found.find(({ key }) => key === keys.etcdRecord);
  const rotations = found.find(({ key }) => key === keys.rotations);
  const reloadedByComponent = components.map(
    (component) =>
      [component, byNode((node) => keys.reloadedCertificates(component, node), reloadedCertificatesSchema)] as const,
  );
  const encryption = found.find(({ key }) => key === keys.encryption);
  const rebootPause = found.find(({ key }) => key === keys.rebootPause);
  const repairPause = found.find(({ key }) => key === keys.repairPause);
  return {
    etcd: etcd === undefined ? { state: 'never' } : parseValue(etcd.key, etcd.text, etcdRecordSchema),
    ownedAttributes: byNode(keys.ownedAttributes, ownedSchema),
    cniConfigurations: byNode(keys.cniConfiguration, z.string()),
    nodes: byNode(keys.enrolledNode, enrolledSchema),
    drains: byNode(keys.drain, drainSchema),
    leases: byNode(keys.lease, leaseSchema),
    reboots: byNode(keys.reboot, storedRebootSchema),
    ...(rebootPause && { rebootPause: parseValue(rebootPause.key, rebootPause.text, pauseSchema) }),
    repairs: byNode(keys.repair, storedRepairSchema),
    ...(repairPause && { repairPause: parseValue(repairPause.key, repairPause.text, pauseSchema) }),
    rotations: rotations === undefined ? [] : parseValue(rotations.key, rotations.text, z.array(reissueOrderSchema)),
    takenUp: Object.fromEntries(reloadedByComponent.filter(([, byName]) => Object.keys(byName).length > 0)),
    ...(encryption && { encryption: parseValue(encryption.key, encryption.text, encryptionSchema) }),
  };
}

function recordConflict(cluster: string): CkeError {
  return new CkeError({
    code: 'StoreConflict',
    message: `${cluster}: the record of the etcd members was changed by another operation in the meantime`,
    want: 'one operation per cluster at a time; the next round reads the record again',
    remedy: 'retry',
  });
}
