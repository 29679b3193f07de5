import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { paintFor } from '../terminal/paint.ts';
import { askView } from '../session/ask-worker.ts';
import type { Session } from '../session/session.ts';
import { nodeTable } from '../reconcile/status-text.ts';

type NodesOptions = ClusterOptions & OutputOptions;

/** `cke-client nodes`: observes every node, and prints a table. Exit code 3 when a node can't be reached or is not Ready. */
export async function showNodes(session: Session, options: NodesOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const view = await askView(await session.temporal(), cluster);
  print({ data: view.nodes, format: options.output, asText: () => nodeTable(view, paintFor()) });
  return view.nodes.every(({ reachable, ready }) => reachable === 'yes' && ready === 'true')
    ? exitCodes.ok
    : exitCodes.attention;
}
