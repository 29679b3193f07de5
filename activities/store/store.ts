import { type Access, storeAccess } from './access.ts';
import { storeApprovals } from './approvals.ts';
import type { ApprovalRecords } from './approvals.ts';
import { storeBackups, type BackupRecords } from './backups.ts';
import { connectStore } from './connection.ts';
import type { StoreOptions } from './connection.ts';
import { storeDeclarations } from './declarations.ts';
import type { Declarations } from './declarations.ts';
import { storeDestructions } from './destructions.ts';
import type { Destructions } from './destructions.ts';
import { storeEncryption, type EncryptionRecords } from './encryption.ts';
import { storeEpochs } from './epoch.ts';
import type { Epochs } from './epoch.ts';
import { createHistoryStore } from './history.ts';
import type { History } from './history.ts';
import { storeHostKeys } from './host-keys.ts';
import type { HostKeys } from './host-keys.ts';
import { storeLeases } from './leases.ts';
import type { Leases } from './leases.ts';
import { storeInventory, type InventoryRecords } from './inventory.ts';
import { storeIssued } from './issued.ts';
import type { IssuedRecords } from './issued.ts';
import { clusterKeys } from './keys.ts';
import { storeLoginKeys } from './login-keys.ts';
import type { LoginKeys } from './login-keys.ts';
import { storePauses } from './pause.ts';
import type { Pauses } from './pause.ts';
import { storeRecords } from './records.ts';
import type { Records } from './records.ts';
import { storeReboots } from './reboots.ts';
import type { Reboots } from './reboots.ts';
import { storeRepairs } from './repairs.ts';
import type { Repairs } from './repairs.ts';
import { storeResources } from './resources.ts';
import type { Resources } from './resources.ts';
import { storeReissueOrders } from './reissue-orders.ts';
import type { ReissueOrderStore } from './reissue-orders.ts';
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
