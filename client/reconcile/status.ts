import { setTimeout as sleep } from 'node:timers/promises';
import { openRotations } from '../../cluster/certificates/trust.ts';
import { isClusterHealthy, waitsForPerson } from '../../cluster/health.ts';
import { needsNoAction } from '../../cluster/inventory/inventory-run.ts';
import { runningVersion, supportOf } from '../../cluster/upgrades/support.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { complaintOf } from '../cli/failure.ts';
import { abortOnCtrlC } from '../cli/interrupt.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { askView } from '../session/ask-worker.ts';
import { chosenClusterEvenIfDestroyed } from '../session/cluster-name.ts';
import { describeOperation } from '../session/retries.ts';
import type { Session } from '../session/session.ts';
import { print, formatData } from '../terminal/output.ts';
import { paintFor } from '../terminal/paint.ts';
import { stdout } from '../terminal/terminal.ts';
import { askProgress, askRotationProgress, askStatus } from './requests.ts';
import { statusText } from './status-text.ts';
import type { ClusterSituation } from './status-text.ts';

type StatusOptions = ClusterOptions & OutputOptions & { watch?: true };

const refreshMilliseconds = 2000;

/**
 * `cke-client status`: shows the state of the cluster and of each node. Exits with 0 if the cluster is converged and healthy, else with 3.
 */
export async function showStatus(session: Session, options: StatusOptions): Promise<ExitCode> {
  const { cluster } = await chosenClusterEvenIfDestroyed(session, options);
  if (options.watch) return watchStatus(session, { cluster, format: options.output });
  const situation = await situationOf(session, cluster);
  print({ data: situation, format: options.output, asText });
  return statusExitCode(situation);
}

interface WatchOptions {
  cluster: string;
  format: OutputOptions['output'];
}

function asText(situation: ClusterSituation): string {
  return statusText(situation, { paint: paintFor(), now: Date.now() });
}

async function watchStatus(session: Session, { cluster, format }: WatchOptions): Promise<ExitCode> {
  const stopped = abortOnCtrlC();
  while (!stopped.aborted) {
    const text = formatData({ data: await situationOf(session, cluster), format, asText });
    stdout.replaceScreen(text);
    await sleep(refreshMilliseconds, undefined, { signal: stopped }).catch(() => undefined);
  }
  return exitCodes.ok;
}

async function situationOf(session: Session, cluster: string): Promise<ClusterSituation> {
  const store = session.store();
  const [declaration, paused, destruction, backups, inventory] = await Promise.all([
    store.declarations.get(cluster, 'latest'),
    store.pauses.get(cluster),
    store.destructions.get(cluster),
    store.backups.get(cluster),
    store.inventory.lastRun(cluster),
  ]);
  const fromTemporal = destruction === undefined ? await askTemporal(session, cluster) : { retries: [], unknown: [] };
  const rotations = await Promise.all(
    openRotations(declaration?.trust).map((one) => askRotation(session, cluster, one)),
  );
  const link = webUiLink(session, cluster);
  const version = 'view' in fromTemporal ? runningVersion(fromTemporal.view) : undefined;
  return {
    cluster,
    at: new Date().toISOString(),
    ...(declaration && { revision: declaration.revision }),
    ...(paused && { paused }),
    ...(destruction && { destruction }),
    ...fromTemporal,
    ...(version && { support: supportOf(version, Date.now()) }),
    rotations,
    backups,
    ...(inventory && { inventory }),
    ...(link !== undefined && { webUi: link }),
  };
}

/** Adds the workflow's progress to a recorded rotation. The progress is omitted if the workflow does not answer the query. */
async function askRotation(session: Session, cluster: string, openRotation: ReturnType<typeof openRotations>[number]) {
  const query = async () => askRotationProgress(await session.temporal(), { cluster, of: openRotation.of });
  const progress = await query().catch(() => undefined);
  return { ...openRotation, ...(progress && { progress }) };
}

async function askTemporal(session: Session, cluster: string) {
  const unknown: string[] = [];
  const noteFailure = (source: string) => (error: unknown) => {
    const { message, fix } = complaintOf(error);
    unknown.push(`${source}: ${message}${fix === undefined ? '' : `\n    fix  ${fix}`}`);
    return undefined;
  };
  const client = await session.temporal().catch(noteFailure('Temporal'));
  if (client === undefined) return { retries: [], unknown };
  const [status, progress, operation, view] = await Promise.all([
    askStatus(client, cluster).catch(noteFailure('state of the cluster')),
    askProgress(client, cluster).catch(noteFailure('progress')),
    describeOperation(client, cluster).catch(noteFailure('steps being retried')),
    askView(client, cluster).catch(noteFailure('nodes')),
  ]);
  const runningProgress = status?.state === 'reconciling' ? progress : undefined;
  return {
    ...(status && { status }),
    ...(runningProgress && { progress: runningProgress }),
    retries: operation?.retries ?? [],
    ...(view && { view }),
    unknown,
  };
}

function webUiLink({ settings: { temporal } }: Session, cluster: string): string | undefined {
  if (temporal.ui === undefined) return undefined;
  const id = encodeURIComponent(`cluster/${cluster}`);
  return `${temporal.ui.replace(/\/$/u, '')}/namespaces/${temporal.namespace}/workflows/${id}`;
}

export function statusExitCode(situation: ClusterSituation): ExitCode {
  const { status, unknown, retries, destruction, backups, inventory, view } = situation;
  if (destruction?.finishedAt !== undefined) return destruction.left?.length ? exitCodes.attention : exitCodes.ok;
  const backupsOk = backups?.failed === undefined && backups?.drill?.outcome !== 'failed';
  const inventoryOk = inventory === undefined || needsNoAction(inventory);
  const queuesOk = ![...(view?.reboots ?? []), ...(view?.repairs ?? [])].some(waitsForPerson);
  const noProblems = unknown.length === 0 && retries.length === 0 && backupsOk && inventoryOk && queuesOk;
  // The last operation's report may be outdated: since then a node may have lost power, or an API server may have stopped.
  const isHealthy = view !== undefined && isClusterHealthy(view);
  return noProblems && isHealthy && status?.lastReport?.outcome === 'converged' ? exitCodes.ok : exitCodes.attention;
}
