import { addressOf } from '../../etcd/etcd-nodes.ts';
import type { Facts, Reason } from '../../reconcile/facts.ts';

/**
 * Why the API server on `node` must not be stopped or removed yet. Undefined once the node's address is no longer among the ready
 * API endpoints.
 */
export function whyNotWithdrawn({ declaration, observation }: Facts, node: string): Reason | undefined {
  const { kubernetes, records } = observation;
  const address = addressOf(declaration, records, node);
  if (kubernetes.state !== 'observed')
    return {
      kind: 'kubernetes-unobserved',
      because: `the API endpoints can't be observed, so ${node} may still have clients`,
    };
  if (address === undefined || !kubernetes.apiEndpoints.ready.includes(address)) return undefined;
  return { kind: 'not-withdrawn', because: `waiting for ${node} to be withdrawn from the API endpoints` };
}
