import { setTimeout as sleep } from 'node:timers/promises';
import { QueryRejectedError, WorkflowNotFoundError } from '@temporalio/client';
import type { Destruction } from '../../cluster/destruction.ts';
import { CkeError } from '../../cluster/errors.ts';
import { workflowDescriptions } from '../../workflows/descriptions.ts';
import {
  destroyWorkflowId,
  destructionProgress,
  type DestroyCluster,
  type DestructionProgress,
} from '../../workflows/contracts.ts';
import { startCampaign, type CampaignHandle } from '../campaign.ts';
import { chosenClusterEvenIfDestroyed } from '../cluster-name.ts';
import { destroyedText, newProgressLines } from '../destruction-text.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { isTransientTemporalError } from '../failure.ts';
import { abortOnCtrlC } from '../interrupt.ts';
import { operatorName } from '../operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../options.ts';
import { print } from '../output.ts';
import type { Session } from '../session.ts';
import { createNoResponseTimer, gaveUpWaitingText } from '../no-response-timer.ts';
import { requireWorker } from '../temporal.ts';
import { type ConfirmOptions, requireTypedName } from '../confirm-cluster-name.ts';
import { stderr } from '../terminal.ts';

type DestroyOptions = ClusterOptions & OutputOptions & ConfirmOptions & WaitOptions & { purge?: true };

const pollMilliseconds = 500;

/**
 * `cke-client destroy`: destroys a whole cluster. The exit code is 0 if all nodes were cleaned, and 3 if some were not. It is 4 if
 * Temporal stopped answering, and 130 after Ctrl-C. After exit code 4 or 130, the destruction continues in the background.
 */
export async function destroy(session: Session, options: DestroyOptions): Promise<ExitCode> {
  const { cluster, destruction } = await chosenClusterEvenIfDestroyed(session, options);
  requireNotFullyDestroyed(cluster, destruction);
  if (destruction === undefined || destruction.finishedAt !== undefined)
    await requireTypedName(cluster, options.confirm, destroyPrompt(cluster));
  const client = await session.temporal();
  await requireWorker(client);
  const request: DestroyCluster = { cluster, by: operatorName(session), data: options.purge ? 'purge' : 'trash' };
  const handle: Handle = await startCampaign(client, 'destroyCluster', {
    cluster,
    workflowId: destroyWorkflowId(cluster),
    input: request,
    summary: `destroy ${cluster}`,
    details: workflowDescriptions.destroy,
  });
  return follow(cluster, handle, options);
}

const destroyPrompt = (cluster: string) => ({
  question: `This removes Kubernetes from all nodes of ${cluster}, with all containers and files that this program created.`,
  pastParticiple: 'destroyed',
});

function requireNotFullyDestroyed(cluster: string, destruction: Destruction | undefined): void {
  if (destruction?.finishedAt === undefined || destruction.left?.length) return;
  throw new CkeError({
    code: 'ClusterDestroyed',
    message: `${cluster} was destroyed by ${destruction.by}, at ${destruction.finishedAt}: nothing of it is left`,
    fix: 'cke-client apply cluster.yaml builds a new cluster',
    remedy: 'never',
  });
}

type Handle = CampaignHandle<DestroyCluster, DestructionProgress>;

/** Prints progress until the cluster is destroyed. Ctrl-C only detaches. If Temporal stops answering, retries for two minutes. */
async function follow(cluster: string, handle: Handle, { output, wait }: DestroyOptions): Promise<ExitCode> {
  const detached = abortOnCtrlC();
  const noResponseTimer = createNoResponseTimer();
  let lastProgress: DestructionProgress | undefined;
  while (!detached.aborted) {
    try {
      const current = await queryProgress(handle);
      noResponseTimer.onResponse();
      for (const line of newProgressLines(lastProgress, current)) stderr.write(`${line}\n`);
      lastProgress = current;
      if (current.stage === 'done') {
        print({ data: { cluster, ...current }, format: output, asText: (data) => destroyedText(cluster, data) });
        return current.left.length === 0 ? exitCodes.ok : exitCodes.attention;
      }
      if (!wait && current.stage !== 'beginning') {
        print({ data: { cluster, ...current }, format: output, asText: () => destructionStartedText(cluster) });
        return exitCodes.ok;
      }
    } catch (error) {
      if (!isTransientTemporalError(error)) throw error;
      if (noResponseTimer.onNoResponse() === 'give up') {
        stderr.write(`${gaveUpWaitingText(cluster)}\n`);
        return exitCodes.lost;
      }
    }
    await sleep(pollMilliseconds, undefined, { signal: detached }).catch(() => undefined);
  }
  stderr.write(
    `Detached. The cluster is still being destroyed. To see the progress: cke-client destroy --cluster ${cluster}\n`,
  );
  return exitCodes.detached;
}

const destructionStartedText = (cluster: string) =>
  `${cluster} is being destroyed.\nNext: cke-client destroy --cluster ${cluster} shows the progress`;

/** Returns the workflow's progress, or its result if the workflow has ended. */
async function queryProgress(handle: Handle): Promise<DestructionProgress> {
  try {
    return await handle.query(destructionProgress);
  } catch (error) {
    if (error instanceof QueryRejectedError || error instanceof WorkflowNotFoundError) return handle.result();
    throw error;
  }
}
