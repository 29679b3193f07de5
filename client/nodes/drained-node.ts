import { setTimeout as sleep } from 'node:timers/promises';
import { isOldRuntime } from '../../cluster/nodes/needs/old-runtimes.ts';
import { podsLeft } from '../../cluster/maintenance/drain.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeLease } from '../../cluster/observation.ts';

/** The lease with which a node is paused while its container runtime is changed. */
export const drainLease = { kind: 'runtime-change', because: 'a new container runtime' } as const;

/** Release 0.2.0 stored no `kind`. This reason is all that marks its leases. */
const reasonOfFormerDrainLeases = 'a new container runtime';

export const isDrainLease = (lease: NodeLease | undefined): boolean =>
  lease?.kind === drainLease.kind || lease?.because === reasonOfFormerDrainLeases;

/** A pod that may not be evicted yet, and why. */
interface EvictionRefusal {
  pod: string;
  because: string;
}

/** Facts about a node of a running cluster, from Kubernetes. */
export interface ObservedDrainNode {
  ready: 'true' | 'false' | 'unknown';
  runtime: string;
  /** Pods that a drain has to evict. */
  pods: string[];
}

export interface DrainDeps {
  /** Pauses reconciliation of the node. @throws CkeError StoreConflict if somebody else has already paused the node */
  pauseNode: (node: string) => Promise<void>;
  /** Resumes reconciliation of the node. */
  resumeNode: (node: string) => Promise<void>;
  /** Why this node must stay in service for now; undefined when it may be drained. */
  whyNotDrain: (node: string) => Promise<string | undefined>;
  /** Cordons the node, and tries once to evict each pod. */
  evict: (node: string) => Promise<EvictionRefusal[]>;
  observe: (node: string) => Promise<ObservedDrainNode>;
  uncordon: (node: string) => Promise<void>;
  /** Whether the node is still cordoned by `evict`. */
  isDrained: (node: string) => Promise<boolean>;
  /** Prints a line of progress. */
  print: (text: string) => void;
  /** Seconds that a drain may take. */
  drainSeconds: number;
  /** Milliseconds between two checks. */
  pauseMilliseconds: number;
}

/** Time limit of each wait: for the other etcd members and API servers to be healthy, and for the upgraded node to become Ready. */
const recoverySeconds = 600;

/**
 * Upgrades the container runtime of a node in service. Drains the node first, and uncordons it when its kubelet is Ready with the new
 * runtime. If something fails after `upgrade` has begun, the node stays drained and paused, so that no pod starts on a runtime that may
 * not work. If `upgrade` leaves the node without a kubelet, the node is resumed first: reconcile then creates the kubelet, and uncordons
 * the node when the kubelet is healthy.
 * @throws CkeError NotHealthy with the reason why a wait timed out
 */
export async function drainAndUpgrade(
  node: string,
  upgrade: () => Promise<'kubelet started' | 'no kubelet'>,
  deps: DrainDeps,
): Promise<void> {
  await deps.pauseNode(node);
  const waitUntilDrainable = () =>
    pollUntilClear(() => deps.whyNotDrain(node), { ...recoveryLimits(deps, node), fix: 'cke-client status' });
  try {
    await waitUntilDrainable();
    deps.print(`${node}: draining`);
    const fix =
      'make these pods evictable (relax their PodDisruptionBudget, or add replicas) or run kubectl delete pod; then repeat the command';
    await pollUntilClear(() => whyNotEmpty(node, deps), {
      ...recoveryLimits(deps, node),
      seconds: deps.drainSeconds,
      fix,
    });
    // Check again: another control plane may have failed during the drain.
    await waitUntilDrainable();
  } catch (error) {
    // Ignore a failed uncordon: the drain is recorded in the management etcd, so an operation uncordons the node after it is resumed.
    await deps.uncordon(node).catch(() => undefined);
    await deps.resumeNode(node);
    throw error;
  }
  if ((await upgrade()) === 'no kubelet') return awaitNewKubelet(node, deps);
  deps.print(`${node}: waiting until its kubelet is Ready with the new runtime`);
  const fix = `${node} stays drained. When it is Ready: cke-client resume --node ${node}`;
  await pollUntilClear(() => whyNotUpgradedAndReady(node, deps), { ...recoveryLimits(deps, node), fix });
  await deps.uncordon(node);
  await deps.resumeNode(node);
  deps.print(`${node}: is back in service`);
}

async function awaitNewKubelet(node: string, deps: DrainDeps): Promise<void> {
  await deps.resumeNode(node);
  deps.print(`${node}: waiting until it has a new kubelet and is Ready`);
  const whyNotInService = async () => {
    if (await deps.isDrained(node)) return 'it has no healthy kubelet yet';
    return (await deps.observe(node)).ready === 'true' ? undefined : 'its kubelet is not Ready';
  };
  const fix = `${node} stays drained until its kubelet is healthy; to see what the kubelet waits for: cke-client status`;
  await pollUntilClear(whyNotInService, { ...recoveryLimits(deps, node), fix });
  deps.print(`${node}: is back in service`);
}

const recoveryLimits = ({ pauseMilliseconds }: DrainDeps, node: string) => ({
  pauseMilliseconds,
  node,
  seconds: recoverySeconds,
});

async function whyNotEmpty(node: string, { evict, observe }: DrainDeps): Promise<string | undefined> {
  const refused = await evict(node);
  const { pods } = await observe(node);
  if (pods.length === 0) return undefined;
  const shown = pods.slice(0, 5).map((pod) => {
    const refusal = refused.find((one) => one.pod === pod);
    return refusal === undefined ? pod : `${pod} (${refusal.because})`;
  });
  return `${podsLeft(pods)} on it: ${shown.join(', ')}`;
}

async function whyNotUpgradedAndReady(node: string, { observe }: DrainDeps): Promise<string | undefined> {
  const { ready, runtime } = await observe(node);
  if (isOldRuntime(runtime)) return `its kubelet still reports ${runtime}`;
  return ready === 'true' ? undefined : 'its kubelet is not Ready';
}

interface WaitLimits {
  node: string;
  seconds: number;
  pauseMilliseconds: number;
  fix: string;
}

/** Polls until `whyNotYet` returns undefined. Also keeps polling after a retryable error, because an API server may be restarting. */
async function pollUntilClear(
  whyNotYet: () => Promise<string | undefined>,
  { node, seconds, pauseMilliseconds, fix }: WaitLimits,
): Promise<void> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const because = await whyNotYet().catch((error: unknown) => {
      if (error instanceof CkeError && error.complaint.remedy === 'retry') return error.message;
      throw error;
    });
    if (because === undefined) return;
    if (Date.now() >= deadline)
      throw new CkeError({
        code: 'NotHealthy',
        message: `${node}: ${because}`,
        node,
        got: `waited ${seconds} s`,
        fix,
        remedy: 'retry',
      });
    await sleep(pauseMilliseconds);
  }
}
