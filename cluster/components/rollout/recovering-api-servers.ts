import type { Block } from '../../reconcile/blocks.ts';
import { placements, type Facts, type FoundWait, type HeldWork, type Reason } from '../../reconcile/facts.ts';
import { mayRecover } from './placement.ts';
import type { Placement } from './placement.ts';
import { holdBack } from './rollout.ts';
import { whyNotWithdrawn } from './withdrawal.ts';

/**
 * blocks the replacement of an API server while its etcd-rivers is unhealthy. Otherwise etcd-rivers could recover during the
 * replacement, and the API server would be stopped just when it has started to serve clients again.
 */
export const untilEtcdRiversServes: Block =
  (facts) =>
  ({ node }) => {
    const [proxy] = placements(facts, 'etcd-rivers', [node]);
    return proxy?.condition === 'healthy'
      ? undefined
      : { kind: 'etcd-rivers', because: `waiting for etcd-rivers on ${node.name}` };
  };

interface RecoveryInput {
  all: Placement[];
  /** Failing API servers that are already blocked by another rule. They are ignored here. */
  leftAlone: Placement[];
  blockNewSpec: ReturnType<Block>;
}

interface Recovery {
  /** API servers that are not replaced yet. Each has an entry in `waits` or in `held`. */
  delayed: Placement[];
  waits: FoundWait[];
  held: HeldWork[];
}

/**
 * Determines which failing API servers with an outdated spec have to wait, and why. A failing API server may recover just before it is
 * replaced, and would then be stopped while it has clients. So these API servers are replaced one at a time, starting with the one that
 * has restarted most often. Each is first withdrawn from the API endpoints. The withdrawal is skipped if no API server is healthy, because
 * the endpoints can't be written then.
 */
export function delayFailingApiServers(facts: Facts, { all, leftAlone, blockNewSpec }: RecoveryInput): Recovery {
  const recovering = all.filter((one) => isFailingWithOldSpec(one) && !leftAlone.includes(one));
  const replaceable = recovering.filter((one) => blockNewSpec(one) === undefined);
  const [first] = replaceable.toSorted((a, b) => restarts(b) - restarts(a));
  const recovery: Recovery = { delayed: [], waits: [], held: [] };
  for (const one of recovering) {
    const { kind, reason } = delayOf(facts, { one, first: first ?? one, all });
    if (reason === undefined) continue;
    recovery.delayed.push(one);
    if (kind === 'wait') recovery.waits.push({ on: `kube-apiserver on ${one.node.name}`, ...reason });
    else recovery.held.push({ ...holdBack(one, reason), gate: 'A-01' });
  }
  return recovery;
}

interface DelayInput {
  /** The API server to decide about. */
  one: Placement;
  /** The API server that is replaced first. */
  first: Placement;
  all: Placement[];
}

function delayOf(facts: Facts, { one, first, all }: DelayInput): { kind: 'wait' | 'hold'; reason: Reason | undefined } {
  const { name } = one.node;
  const isAnyHealthy = all.some(({ condition }) => condition === 'healthy');
  // A restart by Docker finishes without intervention, so it is reported as a wait and not as a blocker.
  const kind = !isAnyHealthy && mayRecover(one) ? 'wait' : 'hold';
  if (first !== one)
    return {
      kind,
      reason: {
        kind: 'api-server-first',
        because: `the API server on ${first.node.name} is replaced first; the API server on ${name} may still recover`,
        nodes: [first.node.name],
      },
    };
  // No API server is healthy, so the endpoints can't be updated. Do not replace this API server yet: Docker is restarting it, and it
  // will probably be the first API server to become healthy again.
  if (kind === 'wait')
    return {
      kind,
      reason: {
        kind: 'restarting',
        because: `Docker is restarting the API server on ${name}, and no other is healthy`,
      },
    };
  return { kind, reason: isAnyHealthy ? whyNotWithdrawn(facts, name) : undefined };
}

const restarts = ({ container }: Placement): number => container?.restarts ?? 0;

const isFailingWithOldSpec = (one: Placement): boolean =>
  one.drift !== undefined && one.failedStep === undefined && ['failing', 'restarting'].includes(one.condition);
