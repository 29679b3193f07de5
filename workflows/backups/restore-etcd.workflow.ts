import type { RecoveryOrder, RestoreOrder, SurvivorsQuery } from '../../activities/contracts/operations.ts';
import type { Survivor } from '../../cluster/backups/recovery.ts';
import { recoveryActivities, restoreActivities } from '../proxies.ts';

/** Requests a restore of etcd from a snapshot. The cluster's next operation performs the restore. Started by `cke-client etcd restore`. */
export async function restoreEtcdWorkflow(input: RestoreOrder): Promise<void> {
  return restoreActivities.beginRestore(input);
}

/**
 * Returns the state of the remaining etcd members, and changes nothing. `cke-client etcd restore` and `cke-client etcd recover` show the
 * result before they ask for confirmation.
 */
export async function survivorsWorkflow(input: SurvivorsQuery): Promise<Survivor[]> {
  return recoveryActivities.lookAtSurvivors(input);
}

/**
 * Requests a restore of etcd from the data of one member. The cluster's next operation performs the restore. Started by
 * `cke-client etcd recover`.
 */
export async function recoverEtcdWorkflow(input: RecoveryOrder): Promise<void> {
  return recoveryActivities.beginRecovery(input);
}
