import { subscriptionsOf } from '../../cluster/notifications/notification.ts';
import type { BackupActivities } from '../contracts/operations.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Vault } from '../vault/vault.ts';
import { backUp, copyToBucket, type BackupDeps } from './snapshots.ts';

interface Deps extends BackupDeps {
  declarations: AcceptedDeclarations;
  vault: Pick<Vault, 'bucketCredentials'>;
}

/** Creates the activities that back up a cluster's etcd, on a schedule or on request. They change nothing in the cluster. */
export function backupActivities({ declarations, ...deps }: Deps): BackupActivities {
  const { records, backups } = deps.store;
  return {
    async backUpEtcd({ cluster }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const { record } = await records.getEtcdRecord(cluster);
      if (record.state !== 'done') return { outcome: 'no etcd yet' };
      const backup = await backUp(deps, declaration);
      return { outcome: 'kept', backup, ...(declaration.etcd_backup?.s3 && { copy: 'to come' }) };
    },

    async copyBackup({ cluster, backup }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      return copyToBucket(deps, declaration, backup);
    },

    async recordFailedBackup({ cluster, because }) {
      await backups.change(cluster, (record) => ({
        ...record,
        failed: { at: new Date().toISOString(), because },
      }));
      const { declaration } = await declarations.get(cluster, 'latest');
      return subscriptionsOf(declaration);
    },
  };
}
