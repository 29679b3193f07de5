import type { Wait } from '../plan.ts';
import type { Block } from './blocks.ts';
import { placements, type Facts, type Held, type Placement } from './facts.ts';
import { mayRecover } from './placement.ts';
import { holdBack } from './rollout.ts';
import { whyNotWithdrawn } from './withdrawal.ts';

/** an API server without a healthy etcd-rivers recovers as soon as etcd-rivers does, possibly while it is being replaced. */
export const untilEtcdRiversServes: Block =
  (facts) =>
  ({ node }) => {
    const [proxy] = placements(facts, 'etcd-rivers', [node]);
    return proxy?.condition === 'healthy' ? undefined : `waiting for etcd-rivers on ${node.name}`;
  };

interface ApiServers {
  all: Placement[];
  leftAlone: Placement[];
  blockNewSpec: ReturnType<Block>;
}

interface Recovery {
  /** API servers that are not replaced yet. Each has an entry in `waits` or in `held`. */
  delayed: Placement[];
  waits: Wait[];
  held: Held[];
}

/**
 * Which failing API servers with an outdated spec have to wait, and why. Any of them may recover by itself just when it is replaced, and
 * would then be stopped while it has clients. So they are replaced one at a time, those in a crash loop first. Each is withdrawn from the
 * endpoints first, unless no API server is healthy and the endpoints can't be written.
 */
export function recoverInTurn(facts: Facts, { all, leftAlone, blockNewSpec }: ApiServers): Recovery {
  const recovering = all.filter((one) => mayComeBack(one) && !leftAlone.includes(one));
  const able = recovering.filter((one) => blockNewSpec(one) === undefined);
  const [first] = able.toSorted((a, b) => restarts(b) - restarts(a));
  const recovery: Recovery = { delayed: [], waits: [], held: [] };
  for (const one of recovering) {
    const { as, because } = delayOf(facts, { one, first: first ?? one, all });
    if (because === undefined) continue;
    recovery.delayed.push(one);
    if (as === 'wait') recovery.waits.push({ on: `kube-apiserver on ${one.node.name}`, because });
    else recovery.held.push({ ...holdBack(one, because), gate: 'A-01' });
  }
  return recovery;
}

interface Turn {
  one: Placement;
  first: Placement;
  all: Placement[];
}

function delayOf(facts: Facts, { one, first, all }: Turn): { as: 'wait' | 'hold'; because: string | undefined } {
  const { name } = one.node;
  const someServes = all.some(({ condition }) => condition === 'healthy');
  // Docker's restart ends by itself, so it is waited for and not reported as a blocker.
  const as = !someServes && mayRecover(one) ? 'wait' : 'hold';
  if (first !== one)
    return { as, because: `waiting for the API server on ${first.node.name}: this one may recover by itself` };
  // This API server can't be withdrawn, and is likely to be the first that is healthy again.
  if (as === 'wait') return { as, because: `Docker is restarting the API server on ${name}, and no other is healthy` };
  return { as, because: someServes ? whyNotWithdrawn(facts, name) : undefined };
}

const restarts = ({ container }: Placement): number => container?.restarts ?? 0;

const mayComeBack = (one: Placement): boolean =>
  one.drift !== undefined && one.aside === undefined && ['failing', 'restarting'].includes(one.condition);
