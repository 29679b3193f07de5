import { renewalProgress } from '../../workflows/contracts.ts';
import { startCampaign } from '../session/campaign.ts';
import { certificateScope, type ScopeOptions } from './certificate-scope.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ExitCode } from '../cli/exit-codes.ts';
import { waitUntilRecorded } from '../session/follow-campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';
import { requestAndFollow } from '../reconcile/reconcile.ts';
import { stderr } from '../terminal/terminal.ts';

type RotateOptions = ClusterOptions & OutputOptions & ScopeOptions & WaitOptions;

/** `cke-client certificates rotate`: renews certificates early. Exit codes are those of `reconcile --wait`. */
export async function rotateCertificates(session: Session, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await requireWorker(client);
  const scope = certificateScope(options);
  const by = operatorName(session);
  const handle = await startCampaign(client, 'rotateCertificates', { cluster, by, ...scope });
  const seen = await waitUntilRecorded(handle, { cluster, query: renewalProgress, firstStage: 'asking' });
  if (seen.state === 'left') return seen.exitCode;
  stderr.write(`${cluster}: requested certificates of generation ${seen.progress.generation}\n`);
  const request = { requestedBy: by, because: `${by} rotates certificates` };
  return requestAndFollow({
    session,
    cluster,
    request,
    wait: options.wait ? 'wait' : 'return',
    output: options.output,
  });
}
