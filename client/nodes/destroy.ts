import { CkeError } from '../../cluster/errors.ts';
import type { Destruction } from '../../cluster/nodes/destruction.ts';
import { destructionProgress } from '../../workflows/contracts.ts';
import type { DestroyCluster, DestructionProgress } from '../../workflows/contracts.ts';
import { requireTypedName, type ConfirmOptions } from '../cli/confirm-cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { startCampaign, type CampaignHandle } from '../session/campaign.ts';
import { chosenClusterEvenIfDestroyed } from '../session/cluster-name.ts';
import { followCampaign } from '../session/follow-campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { print, count } from '../terminal/output.ts';

type DestroyOptions = ClusterOptions & OutputOptions & ConfirmOptions & WaitOptions & { purge?: true };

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
  const handle = await startCampaign(client, 'destroyCluster', request);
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

/** Prints progress until the cluster is destroyed. Ctrl-C only detaches. If Temporal stops answering, retries for two minutes. */
async function follow(
  cluster: string,
  handle: CampaignHandle<'destroyCluster'>,
  { output, wait }: DestroyOptions,
): Promise<ExitCode> {
  let lastProgress: DestructionProgress | undefined;
  const seen = await followCampaign(handle, {
    cluster,
    query: destructionProgress,
    lines(progress) {
      const lines = newProgressLines(lastProgress, progress);
      lastProgress = progress;
      return lines;
    },
    isEnough: ({ stage }) => stage === 'done' || (!wait && stage !== 'beginning'),
    detachedText: `The cluster is still being destroyed. To see the progress: cke-client destroy --cluster ${cluster}`,
  });
  if (seen.state === 'left') return seen.exitCode;
  const { progress } = seen;
  const isDone = progress.stage === 'done';
  const asText = () => (isDone ? destroyedText(cluster, progress) : destructionStartedText(cluster));
  print({ data: { cluster, ...progress }, format: output, asText });
  return isDone && progress.left.length > 0 ? exitCodes.attention : exitCodes.ok;
}

const destructionStartedText = (cluster: string) =>
  `${cluster} is being destroyed.\nNext: cke-client destroy --cluster ${cluster} shows the progress`;

/** Returns the progress lines of `destroy` that are new since `before`. Each node is reported once, as cleaned or as not cleaned. */
function newProgressLines(before: DestructionProgress | undefined, current: DestructionProgress): string[] {
  const known = new Set([...(before?.cleaned ?? []), ...(before?.left ?? []).map(({ node }) => node)]);
  const isNewStage = current.stage !== before?.stage && current.stage !== 'beginning' && current.stage !== 'done';
  return [
    ...current.cleaned.filter((node) => !known.has(node)).map((node) => `✓ ${node} is clean`),
    ...current.left
      .filter(({ node }) => !known.has(node))
      .map(({ node, because }) => `! ${node} was not cleaned: ${because}`),
    ...(isNewStage ? [`cleaning the ${current.stage}`] : []),
  ];
}

/** Formats the result of `destroy`, including the places where data remains. */
function destroyedText(cluster: string, { cleaned, left, data }: DestructionProgress): string {
  const uncleanedLines = left.map(({ node, because }) => `  ${node}: ${because}`);
  const trashNote = data === 'trash' ? ['etcd’s data is kept in /var/lib/<volume>/trash on each control plane.'] : [];
  return [
    `${cluster} is destroyed: ${count(cleaned.length, 'node')} clean${left.length === 0 ? '.' : `, ${count(left.length, 'node')} not:`}`,
    ...uncleanedLines,
    ...trashNote,
    'Running pods may keep running until their node reboots. The CAs and secrets in Vault and the history are kept.',
    left.length === 0
      ? 'Next: cke-client apply cluster.yaml builds a new cluster under this name'
      : `Next: cke-client destroy --cluster ${cluster}, when these nodes are reachable again`,
  ].join('\n');
}
