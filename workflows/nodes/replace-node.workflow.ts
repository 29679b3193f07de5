import * as wf from '@temporalio/workflow';
import { replacementProgress, type ReplacementProgress, type ReplaceNode } from '../contracts.ts';
import { publishProgress, runLongRequest } from '../long-request.ts';
import { generalActivities } from '../proxies.ts';
import { wakeEntity } from '../reconcile/wake.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';

const checkIntervalSeconds = 5;

/** `carried` is the progress so far. It is set only when the workflow continues as new. */
export type ReplaceNodeInput = ReplaceNode & { carried?: ReplacementProgress };

/**
 * Replaces a node with another machine. This workflow changes the declaration, and waits until the cluster has converged. The new etcd
 * member is added before the old member is removed; if the old member has failed, the order is reversed. Started by `cke-client replace`,
 * with the workflow id `cluster/<name>/replace/<node>`.
 *
 * If the workflow is cancelled before the declaration is accepted, nothing changes. If it is cancelled later, the replacement continues.
 * To keep the old node in that case, declare that node again.
 */
export async function replaceNode({ carried, ...input }: ReplaceNodeInput): Promise<ReplacementProgress> {
  const { cluster, old, replacement, by } = input;
  const state: ReplacementProgress = carried ?? { stage: 'checking', because: `${by} asked` };
  const report = publishProgress(
    replacementProgress,
    state,
    () => inMarkdown`**${cluster}**: ${replacement} takes the place of ${old} · ${state.stage}: ${state.because}`,
  );
  await runLongRequest({
    isRecorded: state.stage !== 'checking',
    async record() {
      // Once this call succeeds, the replacement is declared, and cancelling the workflow does not undo it.
      const { revision } = await generalActivities.acceptDeclaration(input);
      report({ stage: 'reconciling', because: 'the declaration is accepted', revision });
      await wakeEntity(cluster, `${by} replaces ${old} with ${replacement}`);
      return 'done';
    },
    async check() {
      const result = await generalActivities.lookAtReplacement({ cluster, old, replacement });
      report({ stage: result.state === 'done' ? 'done' : 'reconciling', because: result.because });
      return result.state === 'done' ? 'done' : { seconds: checkIntervalSeconds };
    },
    reportFailure: (because) => report({ because }),
    nextRun: () => wf.continueAsNew<typeof replaceNode>({ ...input, carried: state }),
  });
  return state;
}
