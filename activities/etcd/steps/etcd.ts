import type { EtcdActivities } from '../../../cluster/reconcile/step-activities.ts';
import { etcdAccessOf } from './access.ts';
import { concludeBootstrap, createDataDirectory, recordBootstrap, type BootstrapDeps } from './bootstrap.ts';
import { restoreDirectory, stopForRestore } from '../../backups/restore-steps.ts';
import { moveLeaderAway, restartMember, startMember } from './restart.ts';
import { awaitMemberSynced } from './sync.ts';
import type { MembershipActivities } from '../membership/activities.ts';

/** Activities on a cluster's etcd. Right before it acts, each activity checks the safety rules against the current state. */
export function etcdActivities(deps: BootstrapDeps): Omit<EtcdActivities, keyof MembershipActivities> {
  return {
    recordBootstrap: (mandate) => recordBootstrap(deps, mandate),
    createDataDirectory: (mandate) => createDataDirectory(deps, mandate),
    stopForRestore: (mandate) => stopForRestore(deps, mandate),
    restoreDirectory: (mandate) => restoreDirectory(deps, mandate),
    concludeBootstrap: (mandate) => concludeBootstrap(deps, mandate),
    moveLeaderAway: (mandate) => moveLeaderAway(deps, mandate),
    restartMember: (mandate) => restartMember(deps, mandate),
    startMember: (mandate) => startMember(deps, mandate),
    awaitMemberSynced: (mandate) => awaitMemberSynced(deps, mandate),
    async enableEtcdAuthentication(mandate) {
      const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
      await deps.fence.mayAct(mandate);
      await deps.etcd.enableAuthentication(await etcdAccessOf(deps, declaration));
    },
  };
}
