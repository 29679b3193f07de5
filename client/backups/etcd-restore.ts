import { CkeError } from '../../cluster/errors.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import type { LostOptions } from '../cli/lost-machines.ts';
import type { ClusterOptions, DryRunOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { runEtcdRestore, type RestoreVariant } from './run-etcd-restore.ts';
import { type ConfirmOptions, requireTypedName } from '../cli/confirm-cluster-name.ts';

type RestoreOptions = ClusterOptions &
  OutputOptions &
  ConfirmOptions &
  WaitOptions &
  DryRunOptions &
  LostOptions & { acceptLoss?: true };

/**
 * `cke-client etcd restore PLACE`: restores etcd after it has lost quorum. PLACE is the snapshot's location. The exit code is 0 if the
 * cluster converged, 1 if the request was refused, and 3 otherwise.
 */
export async function restoreEtcd(session: Session, place: string, options: RestoreOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const variant: RestoreVariant = {
    cluster,
    source: { snapshot: place },
    confirm: async () => {
      if (!options.acceptLoss) throw lossNotAccepted(cluster);
      const question = `All API servers of ${cluster} will be stopped.`;
      await requireTypedName(cluster, options.confirm, { question, pastParticiple: 'restored' });
    },
    start: (client, order) => startCampaign(client, 'restoreEtcdWorkflow', { ...order, place, loss: 'accepted' }),
    detachHint: 'the snapshot is still being checked and recorded. For the result: cke-client status',
    historyText: 'restores etcd from a snapshot',
  };
  return runEtcdRestore(session, variant, options);
}

function lossNotAccepted(cluster: string): CkeError {
  return new CkeError({
    code: 'QuorumAtRisk',
    message: `nothing was changed: restoring etcd of ${cluster} loses all changes since the snapshot, and you have not accepted that`,
    fix: 'add --accept-loss',
    remedy: 'never',
  });
}
