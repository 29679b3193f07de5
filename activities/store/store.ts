import { z } from 'zod';
import { storeLoginKeys } from '../access/login-key-store.ts';
import type { LoginKeys } from '../access/login-key-store.ts';
import { storeApprovals } from '../approvals/approval-store.ts';
import type { ApprovalRecords } from '../approvals/approval-store.ts';
import { storeBackups, type BackupRecords } from '../backups/backup-store.ts';
import { storeIssued } from '../certificates/issued-store.ts';
import type { IssuedRecords } from '../certificates/issued-store.ts';
import { storeReissueOrders } from '../certificates/reissue-store.ts';
import type { ReissueOrderStore } from '../certificates/reissue-store.ts';
import { storeEncryption, type EncryptionRecords } from '../encryption/encryption-store.ts';
import { storeInventory, type InventoryRecords } from '../inventory/inventory-store.ts';
import { storeReboots } from '../maintenance/reboot-store.ts';
import type { Reboots } from '../maintenance/reboot-store.ts';
import { storeRepairs } from '../maintenance/repair-store.ts';
import type { Repairs } from '../maintenance/repair-store.ts';
import { storeDestructions } from '../nodes/destruction-store.ts';
import type { Destructions } from '../nodes/destruction-store.ts';
import { storeResources } from '../resources/resource-store.ts';
import type { Resources } from '../resources/resource-store.ts';
import { storeAccess, type Access } from './access.ts';
import { connectStore } from './connection.ts';
import type { StoreOptions, StoreConnection } from './connection.ts';
import { storeDeclarations } from './declarations.ts';
import type { Declarations } from './declarations.ts';
import { storeEpochs } from './epoch.ts';
import type { Epochs } from './epoch.ts';
import { createHistoryStore } from './history.ts';
import type { History } from './history.ts';
import { clusterKeys } from './keys.ts';
import { storeLeases } from './leases.ts';
import type { Leases } from './leases.ts';
import { storePauses } from './pause.ts';
import type { Pauses } from './pause.ts';
import { storeRecords } from './records.ts';
import type { Records } from './records.ts';
import { createRecord } from './transaction.ts';
import { readValue } from './value.ts';
import { watchIntent } from './watch.ts';
import type { WatchIntentOptions } from './watch.ts';

/**
 * Access to the management etcd, which holds each cluster's desired state and this program's records below `cke/<cluster>/`. Every call
 * either ends within its deadline or throws CkeError StoreUnavailable, which names the endpoints.
 */
export interface Store {
  access: Access;
  declarations: Declarations;
  destructions: Destructions;
  epochs: Epochs;
  pauses: Pauses;
  /** Pauses of single nodes. */
  leases: Leases;
  records: Records;
  reboots: Reboots;
  repairs: Repairs;
  resources: Resources;
  rotations: ReissueOrderStore;
  encryption: EncryptionRecords;
  backups: BackupRecords;
  inventory: InventoryRecords;
  history: History;
  /** Records of issued client certificates. */
  issued: IssuedRecords;
  loginKeys: LoginKeys;
  approvals: ApprovalRecords;
  hostKeys: HostKeys;
  /** Watches a cluster's declaration, pause state and resource definitions. Resolves when the signal is aborted. Never throws. */
  watch(watch: WatchIntentOptions): Promise<void>;
  close(): void;
}

/** Creates the store. The connection to etcd is not opened until the first call. */
export function createStore(options: StoreOptions & { now?: () => Date }): Store {
  const { now = () => new Date() } = options;
  const connection = connectStore(options);
  return {
    access: storeAccess(connection),
    declarations: storeDeclarations(connection, now),
    destructions: storeDestructions(connection, now),
    epochs: storeEpochs(connection, now),
    pauses: storePauses(connection, now, (cluster) => clusterKeys(cluster).pause),
    leases: storeLeases(connection, now),
    records: storeRecords(connection),
    reboots: storeReboots(connection, now),
    repairs: storeRepairs(connection, now),
    resources: storeResources(connection),
    rotations: storeReissueOrders(connection),
    encryption: storeEncryption(connection),
    backups: storeBackups(connection),
    inventory: storeInventory(connection, now),
    history: createHistoryStore(connection),
    issued: storeIssued(connection),
    loginKeys: storeLoginKeys(connection),
    approvals: storeApprovals(connection, now),
    hostKeys: storeHostKeys(connection, now),
    watch: (watch) => watchIntent(connection, watch),
    close: () => connection.close(),
  };
}

/** Stores the SSH host key of each node address. A key is either pinned on first contact or accepted by a person. */
interface HostKeys {
  get(cluster: string, address: string): Promise<string | undefined>;
  /** Pins a key if the address has none yet. Returns the pinned key, which the caller must compare with the server's key. */
  pin(cluster: string, address: string, key: string): Promise<string>;
  /** Replaces the pinned key, at a person's request. Returns the former key. */
  accept(cluster: string, address: string, accepted: { key: string; by: string }): Promise<string | undefined>;
}

/** `by` is the person who accepted the key; absent if the key was pinned on first contact. */
const pinnedSchema = z.object({ key: z.string().min(1), at: z.iso.datetime(), by: z.string().exactOptional() });

function storeHostKeys(connection: StoreConnection, now: () => Date): HostKeys {
  const get = async (cluster: string, address: string) =>
    (await readValue(connection, clusterKeys(cluster).hostKey(address), pinnedSchema))?.value.key;
  return {
    get,
    async pin(cluster, address, key) {
      const record = { key: clusterKeys(cluster).hostKey(address), schema: pinnedSchema };
      return (await createRecord(connection, record, { key, at: now().toISOString() }))?.key ?? key;
    },
    async accept(cluster, address, accepted) {
      const previousKey = await get(cluster, address);
      const value = JSON.stringify({ ...accepted, at: now().toISOString() });
      await connection.write((client) => client.put(clusterKeys(cluster).hostKey(address)).value(value).exec());
      return previousKey;
    },
  };
}
