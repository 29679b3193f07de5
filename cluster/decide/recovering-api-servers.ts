import { placements, type Facts, type Placement } from './facts.ts';
import { whyNoPlugin } from './kms-plugins.ts';
import { mayRecover } from './placement.ts';
import { whyNotWithdrawn } from './withdrawal.ts';

/**
 * Whether this API server lacks a healthy etcd-rivers. The API server will recover as soon as etcd-rivers does, possibly while the API
 * server is being replaced.
 */
export function lacksWayToEtcd(facts: Facts, { node }: Placement): boolean {
  return !placements(facts, 'etcd-rivers', [node]).some((one) => one.condition === 'healthy');
}

export const cutOff = ({ node }: Placement): string => `waiting for etcd-rivers on ${node.name}`;

interface ApiServers {
  all: Placement[];
  severed: Placement[];
}

/**
 * Which failing API servers with an outdated spec have to wait, and why. Any of them may recover by itself just when it is replaced, and
 * would then be stopped while it has clients. So they are replaced one at a time, those in a crash loop first. Each is withdrawn from the
 * endpoints first, unless no API server is healthy and the endpoints can't be written.
 */
export function recoverInTurn(facts: Facts, { all, severed }: ApiServers): { one: Placement; because: string }[] {
  const recovering = all.filter(mayComeBack).filter((one) => !severed.includes(one));
  const able = recovering.filter((one) => whyNoPlugin(facts, one) === undefined);
  const [first] = able.toSorted((a, b) => restarts(b) - restarts(a));
  return recovering.flatMap((one) => {
    const because = whyNotYet(facts, { one, first: first ?? one, all });
    return because === undefined ? [] : [{ one, because }];
  });
}

interface Turn {
  one: Placement;
  first: Placement;
  all: Placement[];
}

function whyNotYet(facts: Facts, { one, first, all }: Turn): string | undefined {
  if (first !== one) return `waiting for the API server on ${first.node.name}: this one may recover by itself`;
  if (all.some((one) => one.condition === 'healthy')) return whyNotWithdrawn(facts, one.node.name);
  // It can't be withdrawn, and is likely to be the first API server that is healthy again.
  return mayRecover(one)
    ? `Docker is restarting the API server on ${one.node.name}, and no other is healthy`
    : undefined;
}

const restarts = ({ container }: Placement): number => container?.restarts ?? 0;

const mayComeBack = (one: Placement): boolean =>
  one.drift !== undefined && one.aside === undefined && ['failing', 'restarting'].includes(one.condition);
