import * as wf from '@temporalio/workflow';
import type { WatchActivities, WatchStartKind } from '../../activities/contracts/operations.ts';
import { inMarkdown } from '../../cluster/foreign-text.ts';
import { showDetails } from '../show-details.ts';

/** One activity attempt watches for at most a day. If its worker crashes, another worker takes over after the heartbeat timeout. */
const { watchCluster } = wf.proxyActivities<WatchActivities>({
  startToCloseTimeout: '24 hours',
  heartbeatTimeout: '10 seconds',
  retry: { initialInterval: '1 second', backoffCoefficient: 1.5, maximumInterval: '15 seconds' },
});

/**
 * Keeps an activity running that watches the cluster's events and wakes the cluster's main workflow. The workflow id is
 * `cluster/<name>/watch`. This workflow runs until it is cancelled or terminated.
 */
export async function watch({
  cluster,
  begun = 'at first',
}: {
  cluster: string;
  /** `again` if this run continues a previous run of the watch. */
  begun?: WatchStartKind;
}): Promise<void> {
  showDetails(inMarkdown`Watches the records of **${cluster}** and the Docker events of all its nodes`);
  await watchCluster({ cluster, begun });
  await wf.continueAsNew<typeof watch>({ cluster, begun: 'again' });
}
