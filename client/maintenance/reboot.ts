import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { requireDeclaredNode } from '../nodes/declared-node.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { operatorName } from '../session/operator.ts';
import { warnOfPause } from './machine-queue.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { waitUntilRebooted } from './reboots.ts';

type RebootOptions = ClusterOptions &
  OutputOptions &
  WaitOptions & { all?: true; role?: 'worker' | 'control-plane'; selector?: Record<string, string> };

/** `cke-client reboot NODE…`: adds nodes to the reboot queue. The reconcile loop then drains and reboots them. */
export async function askForReboots(session: Session, names: string[], options: RebootOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const nodes = chosenNodes(await acceptedDeclaration(session, cluster), names, options);
  const client = await session.temporal();
  const by = operatorName(session);
  for (const node of nodes) await startCampaign(client, 'rebootNode', { cluster, node, by });
  await warnOfPause(session, cluster, 'reboot');
  const cancelled = options.wait === true ? await waitUntilRebooted(session, cluster, nodes) : [];
  const notCancelled = nodes.filter((node) => !cancelled.includes(node));
  const summaries = [
    ...(notCancelled.length > 0
      ? [`${options.wait === true ? 'rebooted' : 'to be rebooted'}: ${notCancelled.join(', ')}`]
      : []),
    ...(cancelled.length > 0 ? [`cancelled: ${cancelled.join(', ')}`] : []),
  ];
  const asText = () => `${cluster}: ${summaries.join('; ')}\nNext: cke-client reboot list --cluster ${cluster}`;
  const data = { cluster, nodes, by, ...(cancelled.length > 0 && { cancelled }) };
  print({ data, format: options.output, asText });
  return cancelled.length === 0 ? exitCodes.ok : exitCodes.failed;
}

/** Returns the named nodes, or all nodes with `--all`. The result is filtered by `--role` and `--selector`. */
function chosenNodes(declaration: Declaration, names: string[], options: RebootOptions): string[] {
  const { all, role, selector = {} } = options;
  if ((all === true) === names.length > 0)
    throw new CkeError({
      code: 'InvalidRequest',
      message: all === true ? '--all cannot be combined with node names' : 'specify the nodes to reboot',
      want: all === true ? 'names of nodes or --all, not both' : 'names of nodes, or --all',
      remedy: 'never',
    });
  const candidates =
    all === true ? declaration.nodes : [...new Set(names)].map((name) => requireDeclaredNode(declaration, name));
  const chosen = candidates.filter(
    ({ control_plane: isControlPlane, labels }) =>
      (role === undefined || isControlPlane === (role === 'control-plane')) &&
      Object.entries(selector).every(([key, value]) => labels[key] === value),
  );
  if (chosen.length > 0) return chosen.map(({ name }) => name);
  throw new CkeError({
    code: 'InvalidRequest',
    message: `none of ${declaration.name}’s ${candidates.length} nodes matches the given role and labels`,
    want: 'a role and labels that match at least one node in the declaration',
    fix: 'cke-client nodes',
    remedy: 'never',
  });
}
