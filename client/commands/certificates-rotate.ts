import { setTimeout as sleep } from 'node:timers/promises';
import {
  renewalWorkflowId,
  renewalProgress,
  type RotateCertificates,
  type RenewalProgress,
} from '../../workflows/contracts.ts';
import { startCampaign } from '../campaign.ts';
import { certificateScope, type ScopeOptions } from '../certificate-scope.ts';
import { chosenCluster } from '../cluster-name.ts';
import type { ExitCode } from '../exit-codes.ts';
import { operatorName } from '../operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../options.ts';
import type { Session } from '../session.ts';
import { requireWorker } from '../temporal.ts';
import { requestAndFollow } from './reconcile.ts';
import { stderr } from '../terminal.ts';

type RotateOptions = ClusterOptions & OutputOptions & ScopeOptions & WaitOptions;

const pollMilliseconds = 300;

/** `cke-client certificates rotate`: renews certificates early. Exit codes are those of `reconcile --wait`. */
export async function rotateCertificates(session: Session, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await requireWorker(client);
  const scope = certificateScope(options);
  const by = operatorName(session);
  const handle = await startCampaign<RotateCertificates, RenewalProgress>(client, 'rotateCertificates', {
    cluster,
    workflowId: renewalWorkflowId(cluster, scope),
    input: { cluster, by, ...scope },
    summary: `rotate certificates of ${cluster}`,
  });
  for (;;) {
    const { stage, generation } = await handle.query(renewalProgress);
    if (stage !== 'asking') {
      stderr.write(`${cluster}: requested certificates of generation ${generation}\n`);
      break;
    }
    const { status } = await handle.describe();
    if (status.name !== 'RUNNING') await handle.result();
    await sleep(pollMilliseconds);
  }
  const request = { requestedBy: by, because: `${by} rotates certificates` };
  return requestAndFollow({
    session,
    cluster,
    request,
    wait: options.wait ? 'wait' : 'return',
    output: options.output,
  });
}
