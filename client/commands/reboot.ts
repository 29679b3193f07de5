import type { Client } from '@temporalio/client';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { rebootWorkflowId, type RebootOrder, type RebootProgress } from '../../workflows/contracts.ts';
import { startCampaign } from '../campaign.ts';
import { chosenCluster } from '../cluster-name.ts';
import { declaredNode } from '../declared-node.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { operatorName } from '../operator.ts';
import { warnOfPause } from '../machine-queue.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../options.ts';
import { print } from '../output.ts';
import type { Session } from '../session.ts';
import { acceptedDeclaration } from './kubeconfig.ts';
import { untilRebooted } from './reboots.ts';

type RebootOptions = ClusterOptions &
  OutputOptions &
  WaitOptions & { all?: true; role?: 'worker' | 'control-plane'; selector?: Record<string, string> };

/** `cke-client reboot NODE…`: adds nodes to the reboot queue. Reconcile drains and reboots them. */
export async function askForReboots(session: Session, names: string[], options: RebootOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const nodes = chosenNodes(await acceptedDeclaration(session, cluster), names, options);
  const client = await session.temporal();
  const by = operatorName(session);
  for (const node of nodes) await startReboot(client, { cluster, node, by });
  await warnOfPause(session, cluster, 'reboot');
  const cancelled = options.wait === true ? await untilRebooted(session, cluster, nodes) : [];
  const others = nodes.filter((node) => !cancelled.includes(node));
  const said = [
    ...(others.length > 0 ? [`${options.wait === true ? 'rebooted' : 'to be rebooted'}: ${others.join(', ')}`] : []),
    ...(cancelled.length > 0 ? [`cancelled: ${cancelled.join(', ')}`] : []),
  ];
  const asText = () => `${cluster}: ${said.join('; ')}\nNext: cke-client reboot list --cluster ${cluster}`;
  const data = { cluster, nodes, by, ...(cancelled.length > 0 && { cancelled }) };
  print({ data, format: options.output, asText });
  return cancelled.length === 0 ? exitCodes.ok : exitCodes.failed;
}

/** Starts the campaign, which records the request. */
export const startReboot = (client: Client, order: RebootOrder) =>
  startCampaign<RebootOrder, RebootProgress>(client, 'rebootNode', {
    cluster: order.cluster,
    workflowId: rebootWorkflowId(order.cluster, order.node),
    input: order,
    summary: `reboot ${order.node}`,
    earlier: 'replaced',
  });

/** The named nodes, or all nodes with `--all`, filtered by role and labels. */
function chosenNodes(declaration: Declaration, names: string[], options: RebootOptions): string[] {
  const { all, role, selector = {} } = options;
  if ((all === true) === names.length > 0)
    throw new CkeError({
      code: 'InvalidRequest',
      message: all === true ? '--all and names of nodes exclude each other' : 'say which nodes are to be rebooted',
      want: all === true ? 'names of nodes or --all, not both' : 'names of nodes, or --all',
      remedy: 'never',
    });
  const some = all === true ? declaration.nodes : [...new Set(names)].map((name) => declaredNode(declaration, name));
  const chosen = some.filter(
    ({ control_plane: isControlPlane, labels }) =>
      (role === undefined || isControlPlane === (role === 'control-plane')) &&
      Object.entries(selector).every(([key, value]) => labels[key] === value),
  );
  if (chosen.length > 0) return chosen.map(({ name }) => name);
  throw new CkeError({
    code: 'InvalidRequest',
    message: `none of ${declaration.name}’s ${some.length} nodes is of that kind`,
    want: 'a role and labels that nodes have in the declaration',
    fix: 'cke-client nodes',
    remedy: 'never',
  });
}
