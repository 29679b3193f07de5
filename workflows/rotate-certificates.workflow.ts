import * as wf from '@temporalio/workflow';
import { renewalProgress, type RotateCertificates, type RenewalProgress } from './contracts.ts';
import { secondsUntilNextCheck } from './polling-intervals.ts';
import { generalActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const checksPerRun = 200;

/** `carried` is the progress of the previous run, passed on by continue-as-new. */
export type RotateCertificatesInput = RotateCertificates & { carried?: RenewalProgress };

/**
 * Renews certificates before they are due. This workflow records a higher generation number, and the reconcile workflow then renews the
 * selected certificates that have a lower one. This workflow waits until all of them are renewed, even on nodes that are currently
 * unreachable. Started by `cke-client certificates rotate`, with the workflow id `cluster/<name>/certificates/<kind or all>[@node]`. Once
 * the generation is recorded, cancelling this workflow does not stop the renewal.
 */
export async function rotateCertificates({ carried, ...input }: RotateCertificatesInput): Promise<RenewalProgress> {
  const { cluster, by, kind, node } = input;
  const scope = { ...(kind && { kind }), ...(node !== undefined && { node }) };
  const what = `${kind ?? 'all'} certificates${node === undefined ? '' : ` of ${node}`}`;
  const state: RenewalProgress = carried ?? { stage: 'asking', because: `${by} asked` };
  wf.setHandler(renewalProgress, () => state);
  const reportProgress = (next: RenewalProgress) => {
    Object.assign(state, next);
    showDetails(inMarkdown`**${cluster}**: rotate ${what} · ${state.stage}: ${state.because}`);
  };
  reportProgress(state);
  if (state.generation === undefined) {
    const { firstExecutionRunId: id } = wf.workflowInfo();
    const { generation } = await generalActivities.askForRenewal({ cluster, by, id, ...scope });
    reportProgress({ stage: 'reconciling', because: 'the request is recorded', generation });
    await wakeEntity(cluster, `${by} rotates ${what}`);
  }
  const { generation = 1 } = state;
  for (let checks = 0; checks < checksPerRun; checks += 1) {
    const startedAt = Date.now();
    const result = await generalActivities.lookAtRenewal({ cluster, generation, ...scope });
    reportProgress({ ...state, stage: result.state === 'done' ? 'done' : 'reconciling', because: result.because });
    if (result.state === 'done') return state;
    await wf.sleep(secondsUntilNextCheck(Date.now() - startedAt) * 1000, { summary: 'waiting for reconciliation' });
  }
  return wf.continueAsNew<typeof rotateCertificates>({ ...input, carried: state });
}
