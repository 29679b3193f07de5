import { type Access, storeAccess } from './access.ts';
import { storeApprovals } from '../approvals/approval-store.ts';
import type { ApprovalRecords } from '../approvals/approval-store.ts';
import { storeBackups, type BackupRecords } from '../backups/backup-store.ts';
import { connectStore } from './connection.ts';
import type { StoreOptions } from './connection.ts';
import { storeDeclarations } from './declarations.ts';
import type { Declarations } from './declarations.ts';
import { storeDestructions } from '../nodes/destruction-store.ts';
import type { Destructions } from '../nodes/destruction-store.ts';
import { storeEncryption, type EncryptionRecords } from '../encryption/encryption-store.ts';
import { storeEpochs } from './epoch.ts';
import type { Epochs } from './epoch.ts';
import { createHistoryStore } from './history.ts';
import type { History } from './history.ts';
import { storeHostKeys } from './host-keys.ts';
import type { HostKeys } from './host-keys.ts';
import { storeLeases } from './leases.ts';
import type { Leases } from './leases.ts';
import { storeInventory, type InventoryRecords } from '../inventory/inventory-store.ts';
import { storeIssued } from '../certificates/issued-store.ts';
import type { IssuedRecords } from '../certificates/issued-store.ts';
import { clusterKeys } from './keys.ts';
import { storeLoginKeys } from '../access/login-key-store.ts';
import type { LoginKeys } from '../access/login-key-store.ts';
import { storePauses } from './pause.ts';
import type { Pauses } from './pause.ts';
import { storeRecords } from './records.ts';
import type { Records } from './records.ts';
import { storeReboots } from '../maintenance/reboot-store.ts';
import type { Reboots } from '../maintenance/reboot-store.ts';
import { storeRepairs } from '../maintenance/repair-store.ts';
import type { Repairs } from '../maintenance/repair-store.ts';
import { storeResources } from '../resources/resource-store.ts';
import type { Resources } from '../resources/resource-store.ts';
import { storeReissueOrders } from '../certificates/reissue-store.ts';
import type { ReissueOrderStore } from '../certificates/reissue-store.ts';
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
