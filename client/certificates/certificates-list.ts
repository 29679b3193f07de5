import type { FileCheck } from '../../activities/contracts/operations.ts';
import {
  certificatesNeedAttention,
  type CertificatesView,
  type CertificateView,
  type CertificateScope,
} from '../../cluster/certificates/view.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { askCertificates, askFileCheck } from '../session/ask-worker.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { Session } from '../session/session.ts';
import { duration, print, table } from '../terminal/output.ts';
import { paintFor, type Paint } from '../terminal/paint.ts';
import { certificateScope, type ScopeOptions } from './certificate-scope.ts';

type ListOptions = ClusterOptions & OutputOptions & ScopeOptions;

/**
 * `cke-client certificates list`: reads and lists every certificate on the nodes. Exit code 3 when a certificate is overdue (half of its
 * renewal window has passed), or a node can't be observed.
 */
export async function listCertificates(session: Session, options: ListOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const scope: CertificateScope = certificateScope(options);
  const view = await askCertificates(await session.temporal(), { cluster, ...scope });
  print({ data: view, format: options.output, asText: (data) => certificatesText(data, paintFor()) });
  return certificatesNeedAttention(view) ? exitCodes.attention : exitCodes.ok;
}

/** Formats a table with one row per certificate. Nodes that could not be observed are listed below the table. */
export function certificatesText(view: CertificatesView, paint: Paint): string {
  const columns = ['node', 'kind', 'expires in', 'renews in', 'generation', 'subject', 'names'];
  const rows = view.certificates.map((one) => rowOf(one, view.at, paint));
  const unknown = view.unknown.map(({ node, because }) => `\n${paint.yellow('not known')}  ${node}: ${because}`);
  const next = certificatesNeedAttention(view) ? 'cke-client status' : 'cke-client certificates check';
  return `${table({ columns, rows })}${unknown.join('')}\n\nNext: ${next}`;
}

function rowOf(
  { node, kind, notAfter, renewsAt, generation, subject, sans, state }: CertificateView,
  at: string,
  paint: Paint,
): string[] {
  const expiresInMs = Date.parse(notAfter) - Date.parse(at);
  const renewsInMs = Date.parse(renewsAt) - Date.parse(at);
  const expires = expiresInMs <= 0 ? 'expired' : duration(expiresInMs);
  const isOverdueOrExpired = state === 'overdue' || state === 'expired';
  return [
    node,
    kind,
    isOverdueOrExpired ? paint.red(expires) : expires,
    renewsInMs <= 0 ? paint.yellow('due') : duration(renewsInMs),
    String(generation),
    subject,
    sans.join(' '),
  ];
}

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
