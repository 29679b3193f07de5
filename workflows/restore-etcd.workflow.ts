import type { RecoveryOrder, RestoreOrder, SurvivorsOrder } from '../activities/contracts/operations.ts';
import type { Survivor } from '../cluster/etcd/recovery.ts';
import { recoveryActivities, restoreActivities } from './proxies.ts';

/** Orders a restore of etcd from a snapshot, which the cluster's next operation carries out. Started by `cke-client etcd restore`. */
export async function restoreEtcdWorkflow(input: RestoreOrder): Promise<void> {
  return restoreActivities.beginRestore(input);
}

/** What `cke-client etcd restore` and `recover` show before they ask for confirmation. Changes nothing. */
export async function survivorsWorkflow(input: SurvivorsOrder): Promise<Survivor[]> {
  return recoveryActivities.lookAtSurvivors(input);
}

/** Orders a restore of etcd from the data of one member, which the next operation carries out. Started by `cke-client etcd recover`. */
export async function recoverEtcdWorkflow(input: RecoveryOrder): Promise<void> {
  return recoveryActivities.beginRecovery(input);
}
