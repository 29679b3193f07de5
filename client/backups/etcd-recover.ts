import { CkeError } from '../../cluster/errors.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, DryRunOptions, OutputOptions, WaitOptions, YesOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { runEtcdRestore, type RestoreVariant } from './run-etcd-restore.ts';
import { isYes } from '../cli/is-yes.ts';
import { askPerson } from '../terminal/terminal.ts';
import type { LostOptions } from '../cli/lost-machines.ts';

type RecoverOptions = ClusterOptions &
  OutputOptions &
  WaitOptions &
  YesOptions &
  DryRunOptions &
  LostOptions & { from: string };

/**
 * `cke-client etcd recover --from NODE`: restores etcd from the data of one member. The exit code is 0 if the cluster converged, 1 if the
 * request was refused, and 3 otherwise.
 */
export async function recoverEtcd(session: Session, options: RecoverOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const { from } = options;
  const variant: RestoreVariant = {
    cluster,
    source: { member: from },
    confirm: async () => {
      if (!options.yes) await requireYes(cluster);
    },
    start: (client, order) => startCampaign(client, 'recoverEtcdWorkflow', { ...order, from }),
    detachHint: 'the member’s data is still being copied. To see the result, run: cke-client status',
    historyText: `recovers etcd from the data of ${from}`,
  };
  return runEtcdRestore(session, variant, options);
}

/** @throws CkeError InvalidRequest unless the person answers yes */
async function requireYes(cluster: string): Promise<void> {
  if (isYes(await askPerson('Type yes to go on: '))) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: recovering etcd of ${cluster} needs your confirmation`,
    fix: 'answer yes, or add --yes',
    remedy: 'never',
  });
}
