import { expect } from 'vitest';
import type { LabNode } from '../../../lab/node/controls.ts';
import { checkHistory, tally } from '../../workload/check.ts';
import { checkMembers } from '../../workload/members.ts';
import { sampleMembers } from '../../workload/sample-members.ts';
import { startWorkload } from '../../workload/workload.ts';
import { containerOn } from './containers.ts';
import { printMeasurement, lab, formatSeconds } from './harness.ts';
import { clientCredentials } from './servers.ts';

/** Lets a test mark the nodes that it takes down itself, so that their downtime is not blamed on the manager. */
export interface DowntimeExcuses {
  /** From now on, ignore this node's downtime, because the test causes it. */
  excuse(node: string): void;
  /** The node is back, so its downtime counts again. */
  stopExcusing(node: string): void;
}

/**
 * Runs `scenario` while clients keep writing to etcd keys and ConfigMaps, and the etcd members are sampled once per second. Then checks
 * that no acknowledged write was lost, no value appeared that was never written, no read went back in time, and the manager never had more
 * than one etcd member down at once.
 */
export async function underLoad<T>(
  measurementLabel: string,
  scenario: (load: DowntimeExcuses) => Promise<T>,
): Promise<T> {
  const credentials = await clientCredentials();
  const nodes = lab.nodes();
  const excused = new Set<string>();
  const name = `w${Date.now().toString(36)}`;
  const workload = await startWorkload({ addresses: nodes.map(({ address }) => address), name, ...credentials });
  const sampler = sampleMembers(
    nodes.map((node) => ({
      address: node.address,
      etcdRunsSince: () => etcdRunsSince(node),
      isExcused: () => excused.has(node.name),
    })),
    credentials.etcd,
  );
  let failure: unknown;
  const result = await scenario({
    excuse: (node) => void excused.add(node),
    stopExcusing: (node) => void excused.delete(node),
  }).catch((error: unknown) => {
    failure = error;
    return undefined;
  });
  // Run the checks even if `scenario` failed, because lost data may explain the failure.
  const samples = await sampler.stop();
  const history = await workload.stop();
  const { acknowledged, refused, unknown, reads, longestGap } = tally(history);
  const counts = `${acknowledged} acknowledged, ${refused} refused, ${unknown} unanswered, ${reads} reads, ${samples.length} etcd samples`;
  printMeasurement(measurementLabel, `${counts}; longest time without a write ${formatSeconds(longestGap)}`);
  expect(checkHistory(history), 'violations of linearizability').toEqual([]);
  expect(checkMembers(samples), 'unsafe states of the etcd members').toEqual([]);
  if (failure !== undefined) throw failure;
  expect(acknowledged, 'the workload did nothing').toBeGreaterThan(20);
  return result as T;
}

/** When the node's etcd container started, according to Docker. Undefined if the container is not running or the node is off. */
async function etcdRunsSince(node: LabNode): Promise<string | undefined> {
  try {
    if (node.pid() === undefined) return undefined;
    const container = await containerOn(node, 'etcd');
    return container?.running ? container.startedAt : undefined;
  } catch {
    return undefined;
  }
}
