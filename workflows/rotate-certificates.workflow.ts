import * as wf from '@temporalio/workflow';
import { renewalProgress, type RotateCertificates, type RenewalProgress } from './contracts.ts';
import { pauseAfterCheck } from './patience.ts';
import { lookingActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

/** Number of checks before the workflow continues as new, which keeps its history short. */
const looksPerRun = 200;

export type RotateCertificatesInput = RotateCertificates & { carried?: RenewalProgress };

/**
 * Campaign that renews certificates early. It records the wanted generation, and waits until every node has that generation, even a node
 * that is unreachable for now. Reconcile renews the certificates as usual. Started by `cke-client certificates rotate`, id
 * `cluster/<name>/certificates/<kind or all>[@node]`. Cancelling it after the record was written only ends the waiting.
 */
export async function rotateCertificates({ carried, ...input }: RotateCertificatesInput): Promise<RenewalProgress> {
  const { cluster, by, kind, node } = input;
  const scope = { ...(kind && { kind }), ...(node !== undefined && { node }) };
  const what = `${kind ?? 'all'} certificates${node === undefined ? '' : ` of ${node}`}`;
  const state: RenewalProgress = carried ?? { stage: 'asking', because: `${by} asked` };
  wf.setHandler(renewalProgress, () => state);
  const tell = (next: RenewalProgress) => {
    Object.assign(state, next);
    showDetails(inMarkdown`**${cluster}**: rotate ${what} · ${state.stage}: ${state.because}`);
  };
  tell(state);
  if (state.generation === undefined) {
    const { firstExecutionRunId: id } = wf.workflowInfo();
    const { generation } = await lookingActivities.askForRenewal({ cluster, by, id, ...scope });
    tell({ stage: 'reconciling', because: 'the request is recorded', generation });
    await wakeEntity(cluster, `${by} rotates ${what}`);
  }
  const { generation = 1 } = state;
  for (let look = 0; look < looksPerRun; look += 1) {
    const began = Date.now();
    const seen = await lookingActivities.lookAtRenewal({ cluster, generation, ...scope });
    tell({ ...state, stage: seen.state === 'done' ? 'done' : 'reconciling', because: seen.because });
    if (seen.state === 'done') return state;
    await wf.sleep(pauseAfterCheck(Date.now() - began) * 1000, { summary: 'reconcile is at work' });
  }
  return wf.continueAsNew<typeof rotateCertificates>({ ...input, carried: state });
}
