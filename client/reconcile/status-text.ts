import type { Pause } from '../../activities/store/pause.ts';
import { describeBackup } from '../../cluster/backups/backup.ts';
import type { BackupRecord } from '../../cluster/backups/backup.ts';
import type { Rotatable, Rotation } from '../../cluster/certificates/trust.ts';
import { areAllReady, isDnsHealthy, isHealthyAndUpToDate, waitsForPerson } from '../../cluster/health.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { RepairView } from '../../cluster/maintenance/repair.ts';
import type { Destruction } from '../../cluster/nodes/destruction.ts';
import { deprecatedRuntimesTitle, oldRuntimeTexts } from '../../cluster/nodes/needs/old-runtimes.ts';
import type { DnsHealth, NetworkHealth } from '../../cluster/resources/built-in/pod-health.ts';
import type { Support } from '../../cluster/upgrades/support.ts';
import type { ClusterView, ComponentView, EtcdView, NodeView } from '../../cluster/view.ts';
import type { ClusterStatus, OperationProgress, RotationProgress } from '../../workflows/contracts.ts';
import { pendingText } from '../approvals/answers.ts';
import { rotationLine } from '../certificates/rotation-text.ts';
import { encryptionLine } from '../encryption/encryption-text.ts';
import type { Queue } from '../maintenance/machine-queue.ts';
import { retryText, type Retry } from '../session/retries.ts';
import { ago, count, duration, table } from '../terminal/output.ts';
import type { Paint } from '../terminal/paint.ts';
import { blockerText, failedText, headline, section, supportText, waitText } from './report.ts';

/**
 * The output of `status`. It combines stored records, workflow state and an observation of the nodes. If one of these sources does not
 * answer, the others are still shown.
 */
export interface ClusterSituation {
  cluster: string;
  at: string;
  revision?: number;
  paused?: Pause;
  /** Set when the cluster is being destroyed or has been destroyed. */
  destruction?: Destruction;
  /** Status of the cluster's entity workflow; absent if the cluster has never been reconciled. */
  status?: ClusterStatus;
  progress?: OperationProgress;
  /** Failed steps of the running operation that are being retried. */
  retries: Retry[];
  view?: ClusterView;
  /** Upstream support status of the running Kubernetes version; absent when no API server is observed. */
  support?: Support;
  /** CA rotations in progress. `progress` shows what a rotation's workflow is waiting for. */
  rotations: { of: Rotatable; rotation: Rotation; progress?: RotationProgress }[];
  /** Snapshots of etcd. */
  backups?: BackupRecord;
  /** Result of the last inventory run; absent for a cluster without an inventory. */
  inventory?: InventoryRun;
  /** Sources that did not answer, and why. */
  unknown: string[];
  webUi?: string;
}

interface RenderContext {
  paint: Paint;
  /** Milliseconds since 1970. */
  now: number;
}

/** Returns the human-readable output of `cke-client status`. */
export function statusText(situation: ClusterSituation, context: RenderContext): string {
  const { status, progress, retries, view, support, rotations, unknown } = situation;
  // A running operation has no blockers or waits to show until it has finished its first observation.
  const latestFindings = progress !== undefined && progress.round > 0 ? progress : status?.lastReport;
  return [
    ...stateLines(situation, context),
    view === undefined ? '' : `\n${nodeTable(view, context.paint)}`,
    view === undefined ? '' : `\n${etcdLine(view.etcd, context.paint)}`,
    backupLine(situation, context),
    drillLine(situation, context),
    inventoryLine(situation, context),
    view?.network === undefined ? '' : networkLine(view.network, context.paint),
    view?.dns === undefined ? '' : dnsLine(view.dns, context.paint),
    pausedQueueLine('reboot', view?.rebootPause, situation, context),
    pausedQueueLine('repair', view?.repairPause, situation, context),
    view?.encryption === undefined ? '' : encryptionLine(view.encryption, context.paint),
    support?.warning === undefined ? '' : `version    ${supportText(support.warning, context.paint)}`,
    section('\nRotating', rotations.map(rotationText)),
    section(
      '\nReboots',
      (view?.reboots ?? []).map(({ node, stage, because }) => `${node}: ${stage}, ${because}`),
    ),
    section(
      '\nRepairs',
      (view?.repairs ?? []).map(({ machine, stage, because }) => `${machine}: ${stage}, ${because}`),
    ),
    section(
      '\nIn progress',
      (progress?.running ?? []).map(({ step, done, of }) => (of > 1 ? `${step} (${done} of ${of})` : step)),
    ),
    section('\nTrying again', retries.map(retryText)),
    section('\nBlockers', latestFindings?.blockers.map(blockerText) ?? []),
    section('\nNeeds approval', latestFindings?.pending?.map((one) => pendingText(one, situation.cluster)) ?? []),
    section('\nWaiting for', latestFindings?.waits.map(waitText) ?? []),
    section(`\n${deprecatedRuntimesTitle}`, oldRuntimeTexts(view?.oldRuntimes ?? [])),
    section('\nFailed', status?.lastReport?.failed.map(failedText) ?? []),
    section(`\n${context.paint.yellow('Not known')}`, unknown),
    `\n${nextCommandHint(situation)}`,
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function backupLine({ backups }: ClusterSituation, { paint, now }: RenderContext): string {
  const { kept, failed } = backups ?? { kept: [] };
  const [latest] = kept;
  const latestText = latest === undefined ? 'none' : `${ago(latest.at, now)}: ${describeBackup(latest)}`;
  const failureText = failed && paint.red(`failed ${ago(failed.at, now)}: ${failed.because}`);
  if (failureText !== undefined) return `backup     ${failureText}; latest backup: ${latestText}`;
  return latest === undefined ? '' : `backup     ${latestText}`;
}

function drillLine({ backups }: ClusterSituation, { paint, now }: RenderContext): string {
  if (backups?.drill === undefined) return '';
  const { drill } = backups;
  const outcomeText = `restore ${drill.outcome} ${ago(drill.at, now)}`;
  if (drill.outcome === 'passed') {
    const { uncompared } = drill;
    return `drill      ${outcomeText}${uncompared === undefined ? '' : `, but the number of restored keys was not checked: ${uncompared}`}`;
  }
  const colour = { skipped: paint.yellow, failed: paint.red }[drill.outcome];
  const passed =
    drill.passedAt === undefined ? 'no drill is known to have passed' : `last passed ${ago(drill.passedAt, now)}`;
  return `drill      ${colour(`${outcomeText}: ${drill.because}`)}; ${passed}`;
}

/** The status line about the inventory. If a person has to decide something, the line refers to `inventory show` for the details. */
function inventoryLine({ inventory, cluster }: ClusterSituation, { paint, now }: RenderContext): string {
  if (inventory === undefined) return '';
  const when = ago(inventory.at, now);
  const show = `cke-client inventory show --cluster ${cluster}`;
  if (inventory.outcome === 'failed') return `inventory  ${paint.red(`read failed ${when}`)}: ${inventory.because}`;
  if (inventory.outcome === 'refused')
    return `inventory  ${paint.yellow(`change refused ${when}`)}: ${inventory.refusal.message}; ${show}`;
  const { machines, withheld } = inventory;
  if (withheld === undefined) return `inventory  ${count(machines, 'machine')}, read ${when}`;
  return `inventory  ${paint.yellow(`the removal of ${count(withheld.nodes.length, 'node')} needs approval`)}: ${show}`;
}

function rotationText({ of, rotation, progress }: ClusterSituation['rotations'][number]): string {
  if (progress !== undefined) return rotationLine(of, progress);
  const stopped = `no workflow is running this rotation; continue with: cke-client certificates rotate-ca ${of}`;
  return rotationLine(of, { ...rotation, missing: [stopped], more: 0 });
}

function stateLines(
  { cluster, revision, paused, status, unknown, webUi, destruction }: ClusterSituation,
  { paint, now }: RenderContext,
): string[] {
  const lines = [
    `cluster    ${paint.bold(cluster)}${revision === undefined ? '' : `, declaration revision ${revision}`}`,
  ];
  if (destruction) return [...lines, ...destructionLines(destruction, { paint, now })];
  const state = status === undefined && unknown.length > 0 ? 'not known, see below' : stateOf(status, now);
  lines.push(`state      ${state}`);
  if (paused) lines.push(`paused     ${paint.yellow(`by ${paused.by} ${ago(paused.at, now)}: ${paused.because}`)}`);
  if (status?.lastReport)
    lines.push(
      `last       ${headline(status.lastReport, paint)}${status.lastFinishedAt === undefined ? '' : `, ${ago(status.lastFinishedAt, now)}`}`,
    );
  if (webUi !== undefined) lines.push(`web ui     ${webUi}`);
  return lines;
}

function destructionLines({ by, at, finishedAt, left = [] }: Destruction, { paint, now }: RenderContext): string[] {
  const state =
    finishedAt === undefined
      ? `being destroyed: ${by} ordered it ${ago(at, now)}`
      : `destroyed by ${by} ${ago(finishedAt, now)}`;
  return [`state      ${paint.red(state)}`, ...left.map(({ node, because }) => `not clean  ${node}: ${because}`)];
}

function stateOf(status: ClusterSituation['status'], now: number): string {
  if (status === undefined) return 'nothing was reconciled yet';
  if (status.state === 'idle') return `idle; checks the cluster every ${duration(status.intervalSeconds * 1000)}`;
  const since = status.runningSince === undefined ? '' : ` for ${duration(now - Date.parse(status.runningSince))}`;
  return `reconciling${since}: ${status.because}`;
}

/** Returns a table with one row per node; nodes that are leaving the cluster come last. Healthy components are only counted. */
export function nodeTable({ nodes, leaving = [] }: ClusterView, paint: Paint): string {
  const columns = ['node', 'address', 'role', 'reachable', 'ready', 'kubelet', 'components'];
  const rows = [
    ...nodes.map((node) => nodeRow(node, { role: node.role, components: componentsCell(node, paint) }, paint)),
    ...leaving.map((node) => leavingNodeRow(node, paint)),
  ];
  return table({ columns, rows });
}

/** A leaving node has no declared components to compare with, so its row names the components that still run. */
function leavingNodeRow(node: NodeView, paint: Paint): string[] {
  const running = node.components.filter(({ state }) => state === 'running').map(({ component }) => component);
  const components = running.length === 0 ? 'none running' : `still running: ${running.join(', ')}`;
  return nodeRow(node, { role: `${node.role} ${paint.yellow('(leaving)')}`, components }, paint);
}

function nodeRow(node: NodeView, { role, components }: { role: string; components: string }, paint: Paint): string[] {
  const reachable = node.reachable === 'yes' ? paint.green('yes') : paint.red('no');
  const ready = { true: paint.green('yes'), false: paint.red('no'), unknown: paint.yellow('unknown') }[node.ready];
  return [
    node.name,
    node.address,
    role,
    reachable,
    ready,
    node.kubeletVersion ?? '-',
    node.reachable === 'yes' ? components : paint.red(node.reachable.because),
  ];
}

/** Returns a count such as `all 7 as declared`, or the names and states of the components that need attention. */
function componentsCell({ components }: NodeView, paint: Paint): string {
  const needingAttention = components.filter((component) => !isHealthyAndUpToDate(component));
  if (needingAttention.length === 0) return `all ${components.length} as declared`;
  return needingAttention.map((component) => paint.yellow(componentProblem(component))).join(', ');
}

function componentProblem({ component, state, health, drift, restarts }: ComponentView): string {
  const crashes = restarts === undefined || restarts === 0 ? '' : `, ${count(restarts, 'restart')}`;
  if (state !== 'running') return `${component} ${state}${crashes}`;
  if (health !== 'healthy') return `${component} ${health}${crashes}`;
  return `${component} differs${drift === undefined ? '' : `: ${drift}`}`;
}

export function etcdLine(etcd: EtcdView, paint: Paint): string {
  if (etcd.state === 'unobservable') return `etcd       ${paint.yellow(`cannot be observed: ${etcd.because}`)}`;
  const voters = etcd.members.filter(({ role }) => role === 'voter');
  const synced = voters.filter(({ sync }) => sync === 'synced');
  const leader = etcd.members.find((member) => member.leader === 'leader')?.node ?? 'none';
  const learners = etcd.members.length - voters.length;
  const text = `${synced.length} of ${count(voters.length, 'voter')} in sync, leader ${leader}`;
  return `etcd       ${text}${learners === 0 ? '' : `, ${count(learners, 'learner')}`}`;
}

function pausedQueueLine(
  queue: Queue,
  pause: Pause | undefined,
  { cluster }: ClusterSituation,
  { paint, now }: RenderContext,
): string {
  if (pause === undefined) return '';
  const paused = paint.yellow(`paused by ${pause.by} ${ago(pause.at, now)}: ${pause.because}`);
  return `${queue}s    ${paused}; cke-client ${queue} resume --cluster ${cluster}`;
}

function networkLine(health: NetworkHealth, paint: Paint): string {
  const text = `${health.network} on ${health.ready} of ${count(health.wanted, 'node')}`;
  return `network    ${areAllReady(health) ? text : paint.yellow(text)}`;
}

function dnsLine(dns: DnsHealth, paint: Paint): string {
  const { cluster, nodes } = dns;
  const text = `${cluster.ready} of ${cluster.wanted} CoreDNS, cache on ${nodes.ready} of ${count(nodes.wanted, 'node')}`;
  return `dns        ${isDnsHealthy(dns) ? text : paint.yellow(text)}`;
}

function nextCommandHint({ status, view, paused, cluster, unknown, destruction }: ClusterSituation): string {
  if (destruction) return hintForDestruction(cluster, destruction);
  const problemNode = view?.nodes.find(
    (node) => node.reachable !== 'yes' || node.components.some((one) => !isHealthyAndUpToDate(one)),
  );
  if (paused) return `Next: cke-client resume --cluster ${cluster}`;
  if (unknown.length > 0) return `Next: cke-client doctor --cluster ${cluster}`;
  if (status === undefined) return `Next: cke-client reconcile --wait --cluster ${cluster}`;
  if (status.state === 'reconciling') return `Next: cke-client status --watch --cluster ${cluster}`;
  if (problemNode !== undefined) return `Next: cke-client why ${problemNode.name} --cluster ${cluster}`;
  return (view && hintForFailedMachines(view)) ?? `Next: cke-client history --cluster ${cluster}`;
}

/** Suggests the command that a person should run after fixing the cause of a failed reboot or repair. */
function hintForFailedMachines({ cluster, reboots = [], repairs = [] }: ClusterView): string | undefined {
  const [repair, reboot] = [repairs.find(waitsForPerson), reboots.find(waitsForPerson)];
  if (repair) return `Next: ${commandForRepair(repair)} --cluster ${cluster} (once the cause is fixed)`;
  return reboot && `Next: cke-client reboot ${reboot.node} --cluster ${cluster} (once the cause is fixed)`;
}

function commandForRepair({ machine, operation, machineType, stage }: RepairView): string {
  if (stage === 'failed') return `cke-client repair delete ${machine}`;
  return `cke-client repair add ${machine} --operation ${operation} --machine-type ${machineType}`;
}

function hintForDestruction(cluster: string, { finishedAt, left = [] }: Destruction): string {
  if (finishedAt !== undefined && left.length === 0)
    return 'Next: cke-client apply cluster.yaml (builds a new cluster)';
  return `Next: cke-client destroy --cluster ${cluster}`;
}
