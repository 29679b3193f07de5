import {
  certificatesNeedAttention,
  type CertificatesView,
  type CertificateView,
  type CertificateScope,
} from '../../cluster/certificates/view.ts';
import { certificateScope, type ScopeOptions } from './certificate-scope.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { askCertificates } from '../session/ask-worker.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { duration, print, table } from '../terminal/output.ts';
import { paintFor, type Paint } from '../terminal/paint.ts';
import type { Session } from '../session/session.ts';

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
