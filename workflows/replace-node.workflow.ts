import * as wf from '@temporalio/workflow';
import { replacementProgress, type ReplacementProgress, type ReplaceNode } from './contracts.ts';
import { generalActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

const checkIntervalSeconds = 5;

/** Number of checks before the workflow continues as new, which keeps its history short. */
const checksPerRun = 200;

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
  wf.setHandler(replacementProgress, () => state);
  const reportProgress = (next: ReplacementProgress) => {
    Object.assign(state, next);
    showDetails(
      inMarkdown`**${cluster}**: ${replacement} takes the place of ${old} · ${state.stage}: ${state.because}`,
    );
  };
  reportProgress(state);
  if (state.stage === 'checking') {
    // Once this call succeeds, the replacement is declared, and cancelling the workflow does not undo it.
    const { revision } = await generalActivities.acceptDeclaration(input);
    reportProgress({ stage: 'reconciling', because: 'the declaration is accepted', revision });
    await wakeEntity(cluster, `${by} replaces ${old} with ${replacement}`);
  }
  for (let checks = 0; checks < checksPerRun; checks += 1) {
    const result = await generalActivities.lookAtReplacement({ cluster, old, replacement });
    reportProgress({ ...state, stage: result.state === 'done' ? 'done' : 'reconciling', because: result.because });
    if (result.state === 'done') return state;
    await wf.sleep(checkIntervalSeconds * 1000, { summary: 'waiting for reconciliation' });
  }
  return wf.continueAsNew<typeof replaceNode>({ ...input, carried: state });
}
