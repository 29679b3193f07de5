import * as wf from '@temporalio/workflow';
import { replacementProgress, type ReplacementProgress, type ReplaceNode } from './contracts.ts';
import { lookingActivities } from './proxies.ts';
import { wakeEntity } from './wake.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

const pauseSeconds = 5;

/** Number of checks before the workflow continues as new, which keeps its history short. */
const looksPerRun = 200;

export type ReplaceNodeInput = ReplaceNode & { carried?: ReplacementProgress };

/**
 * Campaign that replaces a node by another machine. It changes the declaration, and waits until reconcile has converged. The new etcd
 * member is added before the old member is removed; if the old member has failed, the order is reversed. Started by `cke-client replace`,
 * id `cluster/<name>/replace/<node>`. Cancelling the campaign before the declaration is accepted changes nothing. Cancelling it later only
 * ends the waiting; to keep the old node, declare that node again.
 */
export async function replaceNode({ carried, ...input }: ReplaceNodeInput): Promise<ReplacementProgress> {
  const { cluster, old, replacement, by } = input;
  const state: ReplacementProgress = carried ?? { stage: 'checking', because: `${by} asked` };
  wf.setHandler(replacementProgress, () => state);
  const tell = (next: ReplacementProgress) => {
    Object.assign(state, next);
    showDetails(
      inMarkdown`**${cluster}**: ${replacement} takes the place of ${old} · ${state.stage}: ${state.because}`,
    );
  };
  tell(state);
  if (state.stage === 'checking') {
    // From here on the replacement is declared, and cancelling does not undo it.
    const { revision } = await lookingActivities.acceptDeclaration(input);
    tell({ stage: 'reconciling', because: 'the declaration is accepted', revision });
    await wakeEntity(cluster, `${by} replaces ${old} with ${replacement}`);
  }
  for (let look = 0; look < looksPerRun; look += 1) {
    const seen = await lookingActivities.lookAtReplacement({ cluster, old, replacement });
    tell({ ...state, stage: seen.state === 'done' ? 'done' : 'reconciling', because: seen.because });
    if (seen.state === 'done') return state;
    await wf.sleep(pauseSeconds * 1000, { summary: 'reconcile is at work' });
  }
  return wf.continueAsNew<typeof replaceNode>({ ...input, carried: state });
}
