import { chosenCluster } from '../session/cluster-name.ts';
import { follow } from './follow.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { duration, print } from '../terminal/output.ts';
import { paintFor } from '../terminal/paint.ts';
import { exitCodeOf, reportText } from './report.ts';
import { askToReconcile } from './requests.ts';
import type { Session } from '../session/session.ts';
import type { ReconcileRequest } from '../../workflows/contracts.ts';
import { stdout, stderr } from '../terminal/terminal.ts';

type ReconcileOptions = ClusterOptions & OutputOptions & WaitOptions;

/**
 * `cke-client reconcile`: reconciles now, without waiting for the next periodic reconcile. With `--wait`, exits with 0 if the cluster
 * converged, else with 3.
 */
export async function reconcile(session: Session, options: ReconcileOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const requestedBy = operatorName(session);
  const request = { requestedBy, because: `${requestedBy} asked` };
  return requestAndFollow({
    session,
    cluster,
    request,
    wait: options.wait ? 'wait' : 'return',
    output: options.output,
  });
}

interface ReconcileCall {
  session: Session;
  cluster: string;
  request: ReconcileRequest;
  wait: 'wait' | 'return';
  output: OutputOptions['output'];
}

/** Requests a reconcile from the cluster's workflow. With `wait`, shows progress and prints the report. */
export async function requestAndFollow({ session, cluster, request, ...rest }: ReconcileCall): Promise<ExitCode> {
  return followTicket({
    session,
    cluster,
    ...rest,
    ticket: await submitReconcileRequest(session, { cluster, request }),
  });
}

/** Requests a reconcile from the cluster's workflow. Returns a ticket: the number by which the request can be followed. */
export async function submitReconcileRequest(
  session: Session,
  { cluster, request }: Pick<ReconcileCall, 'cluster' | 'request'>,
): Promise<number> {
  const onNoWorker = (message: string) => void stderr.write(`${message}\n`);
  return askToReconcile(await session.temporal(), { cluster, request, onNoWorker });
}

interface TicketToFollow extends Omit<ReconcileCall, 'request'> {
  ticket: number;
}

/** With `wait`, shows progress until the reconcile request with this ticket number is done, and prints the report. */
export async function followTicket({ session, cluster, ticket, wait, output }: TicketToFollow): Promise<ExitCode> {
  if (wait === 'return') {
    print({ data: { cluster, ticket }, format: output, asText: () => requestedText(cluster, ticket) });
    return exitCodes.ok;
  }
  const result = await follow(await session.temporal(), cluster, ticket);
  if (result.ended !== 'done') return exitCodes[result.ended];
  const { report } = result;
  print({ data: report, format: output, asText: (data) => reportText(data, paintFor()) });
  if (output === 'table') stdout.write(`${durationAndNextCommandText(report.outcome, result.took)}\n`);
  return exitCodeOf(report);
}

function requestedText(cluster: string, ticket: number): string {
  return `reconcile requested (ticket ${ticket}).\nNext: cke-client status --watch --cluster ${cluster}`;
}

function durationAndNextCommandText(outcome: string, milliseconds: number): string {
  const next = outcome === 'converged' ? 'cke-client status' : 'cke-client status; cke-client why NODE';
  return `Took ${duration(milliseconds)}. Next: ${next}`;
}
