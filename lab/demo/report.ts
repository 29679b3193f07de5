import Table from 'cli-table3';
import type { Operation } from './cluster.ts';
import { runForOutput } from './commands.ts';
import { labOption } from './interrupt.ts';
import type { NodeAnswers, PodAnswers } from './workload.ts';
import type { Lab } from '../lab.ts';
import type { Progress } from '../progress.ts';

export interface ReportInput {
  readonly lab: Lab;
  readonly progress: Progress;
  readonly bootstrap: Operation;
  /** The responses that the nodes got from the `echo` Service. */
  readonly fromNodes: NodeAnswers;
  /** The responses that one pod got from the `echo` pods and their Service. */
  readonly fromPod: PodAnswers;
  /** The second reconcile, which should find nothing to do. */
  readonly secondReconcile: Operation;
}

/** The demo's final report: what is running, how long each phase took, the Web UI's address, and commands to try next. */
export async function reportText({ lab, progress, ...results }: ReportInput): Promise<string> {
  const nodes = await runForOutput(lab, 'kubectl', 'get', 'nodes', '--no-headers');
  const flannel = ['daemonset/flannel', '--namespace=kube-system', '--output=jsonpath={.status.numberReady}'];
  const flannelPods = await runForOutput(lab, 'kubectl', 'get', ...flannel);
  return `
${runningServicesTable({ lab, nodes, flannelPods, ...results })}

${durations(progress)}

Web UI: ${webUi(lab)}

Try next:
  eval "$(npm run -s lab -- env${labOption(lab.name)})"
  kubectl get nodes,pods --all-namespaces -o wide
  npm run lab -- node exec${labOption(lab.name)} cp-1 -- docker kill kube-scheduler; sleep 5; cke-client history
  npm run lab -- node power-off${labOption(lab.name)} cp-3; cke-client status; npm run lab -- node power-on${labOption(lab.name)} cp-3

Remove everything: npm run lab -- down${labOption(lab.name)}
`;
}

const webUi = (lab: Lab) => `http://127.0.0.1:${lab.record().ports.temporalUi}/namespaces/default/workflows`;

const noRowSeparators = { mid: '', 'left-mid': '', 'mid-mid': '', 'right-mid': '' };
const noColours = { head: [], border: [] };

function runningServicesTable({
  lab,
  nodes,
  flannelPods,
  bootstrap,
  fromNodes,
  fromPod,
  secondReconcile,
}: Omit<ReportInput, 'progress'> & { nodes: string; flannelPods: string }) {
  const { ports } = lab.record();
  const lines = nodes.split('\n').map((line) => line.split(/\s+/));
  const ready = lines.filter(([, status]) => status === 'Ready');
  const version = lines[0]?.at(-1) ?? '';
  const table = new Table({ head: ['what runs', ''], chars: noRowSeparators, style: noColours });
  table.push(
    ['Temporal', `127.0.0.1:${ports.temporal}`],
    ['Vault', `https://127.0.0.1:${ports.vault}`],
    ['etcd of the manager', `https://127.0.0.1:${ports.etcdClient}`],
    ['worker', `log ${lab.paths.log('worker-1')}`],
    [
      'Kubernetes nodes',
      `${ready.length} of ${lines.length} Ready: ${ready.map(([name]) => name).join(', ')} (${version})`,
    ],
    ['pod network', `Flannel, ready on ${flannelPods} nodes`],
    ['Deployment and Service', `echo at http://${fromNodes.address}, answers on ${fromNodes.answers.length} nodes`],
    ['a pod’s view', `from ${fromPod.node}: reached ${new Set(fromPod.answers).size} pods and the Service`],
    ['cke-client apply', `${bootstrap.report.outcome}, ${describeStepsAndDuration(bootstrap)}`],
    ['cke-client reconcile', `${secondReconcile.report.outcome}, ${describeStepsAndDuration(secondReconcile)}`],
  );
  return table.toString();
}

function describeStepsAndDuration({ report, milliseconds }: Operation): string {
  const steps = report.done.length === 1 ? '1 step' : `${report.done.length} steps`;
  return `${steps} in ${(milliseconds / 1000).toFixed(1)} s`;
}

function durations(progress: Progress): string {
  const table = new Table({
    head: ['phase', 'seconds'],
    colAligns: ['left', 'right'],
    chars: noRowSeparators,
    style: noColours,
  });
  for (const { phase, milliseconds } of progress.times) table.push([phase, (milliseconds / 1000).toFixed(1)]);
  table.push(['all', (progress.elapsed() / 1000).toFixed(1)]);
  return table.toString();
}
