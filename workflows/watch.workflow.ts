import * as wf from '@temporalio/workflow';
import type { WatchActivities, WatchBegun } from '../activities/contracts/operations.ts';
import { inMarkdown } from '../cluster/foreign-text.ts';
import { showDetails } from './show-details.ts';

/** One activity attempt watches for a day at most. After a crash of its worker another worker continues within the heartbeat timeout. */
const { watchCluster } = wf.proxyActivities<WatchActivities>({
  startToCloseTimeout: '24 hours',
  heartbeatTimeout: '10 seconds',
  retry: { initialInterval: '1 second', backoffCoefficient: 1.5, maximumInterval: '15 seconds' },
});

/**
 * Keeps one activity running, which watches the cluster's events and wakes its entity. Id `cluster/<name>/watch`; never ends by itself.
 */
export async function watch({ cluster, begun = 'at first' }: { cluster: string; begun?: WatchBegun }): Promise<void> {
  showDetails(inMarkdown`follows the Docker events of every node of **${cluster}**, and its records`);
  await watchCluster({ cluster, begun });
  await wf.continueAsNew<typeof watch>({ cluster, begun: 'again' });
}
