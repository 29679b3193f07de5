import { chosenCluster } from '../cluster-name.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../options.ts';
import { print } from '../output.ts';
import { paintFor } from '../paint.ts';
import { askView } from '../ask-worker.ts';
import type { Session } from '../session.ts';
import { nodeTable } from '../status-text.ts';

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
