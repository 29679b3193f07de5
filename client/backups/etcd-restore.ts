import type { Client, WorkflowHandle } from '@temporalio/client';
import { CkeError } from '../../cluster/errors.ts';
import { requireTypedName, type ConfirmOptions } from '../cli/confirm-cluster-name.ts';
import { exitCodes } from '../cli/exit-codes.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import { isYes } from '../cli/is-yes.ts';
import type { LostOptions } from '../cli/lost-machines.ts';
import type { ClusterOptions, DryRunOptions, OutputOptions, WaitOptions, YesOptions } from '../cli/options.ts';
import { requestAndFollow } from '../reconcile/reconcile.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { watchRun } from '../session/watch-run.ts';
import { print } from '../terminal/output.ts';
import { askPerson, stderr } from '../terminal/terminal.ts';
import { previewRestore, previewText, type Source } from './restore-preview.ts';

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

/** What differs between the two kinds of restore: from a snapshot, and from a member's data. */
interface RestoreVariant {
  cluster: string;
  source: Source;
  /** Asks for confirmation after the preview is printed. Throws unless the operator confirms. */
  confirm: () => Promise<void>;
  /** Starts the workflow that requests the restore. */
  start: (client: Client, order: { cluster: string; by: string } & LostOptions) => Promise<WorkflowHandle>;
  /** The hint that is printed when the operator detaches with Ctrl-C. */
  detachHint: string;
  /** The verb phrase that follows the operator's name in the history, e.g. `restores etcd from a snapshot`. */
  historyText: string;
}

/** Previews an etcd restore, requests it, and follows the operation. The exit code is 0 if the cluster converged, otherwise 3. */
async function runEtcdRestore(
  session: Session,
  { cluster, source, confirm, start, detachHint, historyText }: RestoreVariant,
  { dryRun, lost, output, wait }: DryRunOptions & LostOptions & OutputOptions & WaitOptions,
): Promise<ExitCode> {
  const preview = await previewRestore(session, { cluster, source, lost });
  if (dryRun) {
    print({ data: preview, format: output, asText: previewText });
    return exitCodes.ok;
  }
  stderr.write(`${previewText(preview)}\n`);
  await confirm();
  const by = operatorName(session);
  const client = await session.temporal();
  const handle = await start(client, { cluster, by, ...(lost && { lost }) });
  if ((await watchRun(client, handle, detachHint)) === 'detached') return exitCodes.detached;
  await handle.result();
  stderr.write(`${cluster}: the restore is requested; the old data stay on the nodes\n`);
  return requestAndFollow({
    session,
    cluster,
    request: { requestedBy: by, because: `${by} ${historyText}` },
    wait: wait ? 'wait' : 'return',
    output,
  });
}
