import * as wf from '@temporalio/workflow';
import { renewalProgress, type RotateCertificates, type RenewalProgress } from '../contracts.ts';
import { publishProgress, runLongRequest } from '../long-request.ts';
import { secondsUntilNextCheck } from '../polling-intervals.ts';
import { generalActivities } from '../proxies.ts';
import { wakeEntity } from '../reconcile/wake.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';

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
  const report = publishProgress(
    renewalProgress,
    state,
    () => inMarkdown`**${cluster}**: rotate ${what} · ${state.stage}: ${state.because}`,
  );
  await runLongRequest({
    isRecorded: state.generation !== undefined,
    async record() {
      const { firstExecutionRunId: id } = wf.workflowInfo();
      const { generation } = await generalActivities.askForRenewal({ cluster, by, id, ...scope });
      report({ stage: 'reconciling', because: 'the request is recorded', generation });
      await wakeEntity(cluster, `${by} rotates ${what}`);
      return 'done';
    },
    async check() {
      const startedAt = Date.now();
      const { generation = 1 } = state;
      const result = await generalActivities.lookAtRenewal({ cluster, generation, ...scope });
      report({ stage: result.state === 'done' ? 'done' : 'reconciling', because: result.because });
      return result.state === 'done' ? 'done' : { seconds: secondsUntilNextCheck(Date.now() - startedAt) };
    },
    reportFailure: (because) => report({ because }),
    nextRun: () => wf.continueAsNew<typeof rotateCertificates>({ ...input, carried: state }),
  });
  return state;
}
