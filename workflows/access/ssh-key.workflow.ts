import { isCancellation } from '@temporalio/workflow';
import type { ServerOutcome } from '../../activities/contracts/access.ts';
import { mapBounded } from '../bounded.ts';
import { complaintOfFailure } from '../failures.ts';
import { sshKeyActivities } from '../proxies.ts';

/** Number of SSH servers that are changed at the same time. */
const parallelServers = 20;

/**
 * Runs one half of an SSH key rotation on all SSH servers (the nodes and the bastion): either adds and tests the new key, or removes the
 * old key. `cke-client ssh rotate-key` starts this workflow once for each half. Returns one result for each server. An unresponsive server
 * does not delay the other servers.
 */
export async function sshKeyWorkflow({ cluster, change }: ChangeSshKey): Promise<ServerOutcome[]> {
  const { servers, own } = await sshKeyActivities.serversOfSshKey({ cluster });
  const outcomes: ServerOutcome[] = own.map((server) => ({ server, state: 'has a key of its own' }));
  await mapBounded(servers, parallelServers, async (server) => {
    try {
      if (change === 'authorise') await sshKeyActivities.authoriseNextKey({ cluster, node: server });
      else await sshKeyActivities.withdrawPreviousKey({ cluster, node: server });
      outcomes.push({ server, state: 'done' });
    } catch (error) {
      if (isCancellation(error)) throw error;
      outcomes.push({ server, state: 'failed', because: complaintOfFailure(error).message });
    }
  });
  return outcomes;
}

export interface ChangeSshKey {
  cluster: string;
  change: 'authorise' | 'withdraw';
}
