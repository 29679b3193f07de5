import { closestName } from '../../cluster/declaration/problems/suggestion.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Blocker, FailedStep } from '../../cluster/plan.ts';
import { isHealthyAndUpToDate } from '../../cluster/health.ts';
import type { ClusterView, ComponentView, NodeView } from '../../cluster/view.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { count, duration, print, table } from '../terminal/output.ts';
import { paintFor, plain, type Paint } from '../terminal/paint.ts';
import { blockerText, section } from './report.ts';
import { askView } from '../session/ask-worker.ts';
import { askStatus } from './requests.ts';
import type { Session } from '../session/session.ts';

type WhyOptions = ClusterOptions & OutputOptions;

/** Everything known about one node. */
export interface NodeExplanation {
  node: NodeView;
  /** Set for a node that was removed from the declaration but has not been cleaned yet. */
  leaving?: true;
  etcd?: { id: string; role: string; sync: string; leader: string };
  /** Blockers and failed steps of the last operation that are about the node. */
  blockers: Blocker[];
  failed: { step: string; message: string }[];
}

/**
 * `cke-client why NODE`: shows what runs on a node, how that differs from the declaration, and the last log lines of crashing components.
 */
export async function explainNode(session: Session, name: string, options: WhyOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  const [view, status] = await Promise.all([askView(client, cluster), askStatus(client, cluster)]);
  const explanation = explanationOf(name, view, status?.lastReport);
  print({ data: explanation, format: options.output, asText: (data) => explanationText(data, paintFor()) });
  return hasNoProblems(explanation) ? exitCodes.ok : exitCodes.attention;
}

interface Report {
  blockers: Blocker[];
  failed: Pick<FailedStep, 'step' | 'message' | 'nodes'>[];
}

/**
 * Collects everything that the view and the last report contain about one node.
 * @throws CkeError InvalidRequest for a node that is not declared
 */
export function explanationOf(name: string, view: ClusterView, report: Report | undefined): NodeExplanation {
  const known = [...view.nodes, ...(view.leaving ?? [])];
  const node = known.find((one) => one.name === name || one.address === name) ?? unknownNode(name, view);
  const isLeaving = view.leaving?.includes(node) ?? false;
  const member = view.etcd.state === 'observed' ? view.etcd.members.find((one) => one.node === node.name) : undefined;
  return {
    node,
    ...(isLeaving && { leaving: true }),
    ...(member && { etcd: { id: member.id, role: member.role, sync: member.sync, leader: member.leader } }),
    blockers: (report?.blockers ?? []).filter(
      (blocker) =>
        blocker.node === node.name || isAbout(node, blocker.nodes, blocker.because) || probablyAffects(blocker, node),
    ),
    failed: (report?.failed ?? [])
      .filter(({ nodes, step, message }) => isAbout(node, nodes, `${step} ${message}`))
      .map(({ step, message }) => ({ step, message })),
  };
}

/** An entry without `nodes`, as releases up to 0.2.0 have reported it, is about the nodes that its text names. */
function isAbout({ name }: NodeView, nodes: string[] | undefined, text: string): boolean {
  return nodes?.includes(name) ?? new RegExp(`(^|[^\\w.-])${name.replaceAll('.', '\\.')}($|[^\\w-])`, 'u').test(text);
}

/**
 * A blocker that affects many nodes names only the first few. Guesses whether this node is among the unnamed ones (`others`): yes if the
 * blocker's component is unhealthy or outdated on this node. For a blocker without a component: yes if the node is unreachable or not
 * Ready.
 */
function probablyAffects({ others, component }: Blocker, { reachable, ready, components }: NodeView): boolean {
  if (others === undefined) return false;
  if (component === undefined) return reachable !== 'yes' || ready !== 'true';
  return components.some((one) => one.component === component && !isHealthyAndUpToDate(one));
}

function unknownNode(name: string, { nodes, cluster }: ClusterView): never {
  const known = nodes.map((node) => node.name);
  const suggestion = closestName(name, known);
  throw new CkeError({
    code: 'InvalidRequest',
    message: `cluster ${cluster} declares no node ${name}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
    fix: 'cke-client nodes lists the declared nodes',
    remedy: 'never',
  });
}

function hasNoProblems({ node, blockers, failed }: NodeExplanation): boolean {
  return (
    node.reachable === 'yes' &&
    node.components.every(isHealthyAndUpToDate) &&
    blockers.length === 0 &&
    failed.length === 0
  );
}

/** Formats the output of `why`. Failures and blockers come last, so that they are just above the prompt. */
export function explanationText(explanation: NodeExplanation, paint: Paint = plain): string {
  const { node, etcd, blockers, failed, leaving } = explanation;
  return [
    `node       ${paint.bold(node.name)} (${node.address}), ${node.role}`,
    `reachable  ${node.reachable === 'yes' ? 'yes' : paint.red(`no: ${node.reachable.because}`)}`,
    `ready      ${node.ready}${node.kubeletVersion === undefined ? '' : `, kubelet ${node.kubeletVersion}`}`,
    etcd === undefined ? '' : `etcd       member ${etcd.id}: ${etcd.role}, ${etcd.sync}, ${etcd.leader}`,
    node.reachable === 'yes' ? `\n${componentTable(node.components, paint)}` : '',
    ...node.components.map((component) => lastLogText(component, paint)),
    section(
      '\nFailed in the last operation',
      failed.map(({ step, message }) => `${step}\n    ${message}`),
    ),
    section('\nBlockers', blockers.map(blockerText)),
    leaving ? '\nThe node was removed from the declaration, but is not cleaned up yet.' : '',
    hasNoProblems(explanation) && !leaving
      ? '\nEverything on the node is as declared.'
      : '\nNext: cke-client reconcile --wait',
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function componentTable(components: ComponentView[], paint: Paint): string {
  const rows = components.map((one) => [
    one.component,
    one.state === 'running' ? paint.green(one.state) : paint.red(one.state),
    one.state === 'running' ? duration(one.upSeconds * 1000) : '-',
    one.restarts === undefined ? '-' : String(one.restarts),
    one.health === 'healthy' ? one.health : paint.yellow(one.health),
    one.drift === undefined ? 'as declared' : paint.yellow(one.drift),
  ]);
  return table({ columns: ['component', 'state', 'up', 'restarts', 'health', 'compared'], rows });
}

/** The last log lines of an unhealthy component; empty for a healthy component. */
function lastLogText(component: ComponentView, paint: Paint): string {
  const { lastLog = [] } = component;
  if (isHealthyAndUpToDate(component) || lastLog.length === 0) return '';
  const lines = lastLog.map((line) => `  ${paint.dim(line)}`).join('\n');
  return `\n${component.component}: its last ${count(lastLog.length, 'line')}\n${lines}`;
}
