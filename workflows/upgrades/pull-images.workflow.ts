import * as wf from '@temporalio/workflow';
import { describeComplaint } from '../../cluster/errors.ts';
import { mapBounded } from '../bounded.ts';
import { imagesProgress, type ImagesProgress, type PullImages } from '../contracts.ts';
import { complaintOfFailure } from '../failures.ts';
import { imageActivities } from '../proxies.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import { showDetails } from '../show-details.ts';

/** Number of nodes that pull at the same time. It is limited because nodes share registries and uplinks. */
const parallelNodes = 10;

/** Number of nodes that one run handles. The workflow then continues as new, which keeps its history short. */
const nodesPerRun = 200;

/** `carried` is the progress of earlier runs, passed on by continue-as-new. */
export type PullImagesInput = PullImages & { carried?: ImagesProgress };

/**
 * Pulls images on nodes before an upgrade, so that the upgrade need not wait for registries. This workflow changes no running container,
 * so it needs neither the cluster's lock nor a fencing epoch. Started by `cke-client images pull`, with the workflow id
 * `cluster/<name>/images/<digest of the image names>`. The workflow ends when every node has been tried.
 */
export async function pullImages({ carried, ...input }: PullImagesInput): Promise<ImagesProgress> {
  const { cluster, revision, nodes, images } = input;
  const state = carried ?? { of: nodes.length, done: 0, pulled: 0, failed: [] };
  wf.setHandler(imagesProgress, () => state);
  const showProgress = () =>
    showDetails(
      inMarkdown`**${cluster}**: image pull finished on ${state.done} of ${state.of} nodes, ${state.failed.length} failed`,
    );
  showProgress();
  await mapBounded(nodes.slice(0, nodesPerRun), parallelNodes, async (node) => {
    try {
      const { pulled } = await imageActivities.bringImages({ cluster, revision, node, images });
      state.pulled += pulled;
    } catch (error) {
      if (wf.isCancellation(error)) throw error;
      state.failed.push({ node, because: describeComplaint(complaintOfFailure(error)) });
    }
    state.done += 1;
    showProgress();
  });
  const rest = nodes.slice(nodesPerRun);
  if (rest.length === 0) return state;
  return wf.continueAsNew<typeof pullImages>({ ...input, nodes: rest, carried: state });
}
