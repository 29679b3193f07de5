import type { FileCheck } from '../../activities/contracts/operations.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { askFileCheck } from '../session/ask-worker.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { paintFor, type Paint } from '../terminal/paint.ts';
import type { Session } from '../session/session.ts';

type CheckOptions = ClusterOptions & OutputOptions & { node?: string };

/**
 * `cke-client certificates check`: compares the files on the nodes with what was installed. Exit code 3 when a file is damaged (the next
 * operation repairs it) or a node can't be reached.
 */
export async function checkCertificates(session: Session, options: CheckOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const { node } = options;
  const input = { cluster, ...(node !== undefined && { node }) };
  const checks = await askFileCheck(await session.temporal(), input);
  print({ data: checks, format: options.output, asText: (data) => checksText(data, paintFor()) });
  return checks.every(hasIntactFiles) ? exitCodes.ok : exitCodes.attention;
}

const hasIntactFiles = (one: FileCheck): boolean => one.state === 'checked' && one.damage.length === 0;

function checksText(checks: FileCheck[], paint: Paint): string {
  const lines = checks.flatMap((one) => {
    if (one.state === 'unknown') return [`${paint.yellow('not known')}  ${one.node}: ${one.because}`];
    if (one.damage.length === 0) return [`${paint.green('intact')}     ${one.node}`];
    return one.damage.map((sentence) => `${paint.red('damaged')}    ${one.node}: ${sentence}`);
  });
  return `${lines.join('\n')}\n\nNext: ${checks.every(hasIntactFiles) ? 'cke-client status' : 'cke-client reconcile --wait'}`;
}
