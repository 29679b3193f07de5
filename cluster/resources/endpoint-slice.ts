import { sameSet } from '../canonical.ts';
import type { KubernetesObject } from './kubernetes-object.ts';

/** Addresses behind a Service without a selector. */
export interface Endpoints {
  ready: string[];
  notReady: string[];
  /** Addresses in `notReady` that still accept requests and will soon be removed. Clients use them when no other address is ready. */
  draining?: string[];
}

/** Whether `a` and `b` have the same addresses in the same states. */
export function sameEndpoints(a: Endpoints, b: Endpoints): boolean {
  return sameSet(a.ready, b.ready) && sameSet(a.notReady, b.notReady) && sameSet(a.draining ?? [], b.draining ?? []);
}

/** Describes the first list of addresses that differs, such as `ready [10.0.0.1] → [10.0.0.1, 10.0.0.2]`. */
export function endpointsChangeText(before: Endpoints, after: Endpoints): string {
  const change = (state: string, from: string[] = [], to: string[] = []) =>
    `${state} [${from.join(', ')}] → [${to.join(', ')}]`;
  if (!sameSet(before.ready, after.ready)) return change('ready', before.ready, after.ready);
  if (!sameSet(before.notReady, after.notReady)) return change('not ready', before.notReady, after.notReady);
  return change('terminating', before.draining, after.draining);
}

/** Copies only the address lists from an object that may have more fields, such as a step. */
export function endpointsIn({ ready, notReady, draining = [] }: Endpoints): Endpoints {
  return { ready, notReady, ...(draining.length > 0 && { draining }) };
}

/** A Service without a selector: we maintain its endpoints. */
export interface SelectorlessService {
  namespace: string;
  name: string;
  port: { name: string; port: number };
}

const managedBy = 'cke.cybozu.com';

/** Builds the EndpointSlice for a Service without a selector. kube-proxy and cluster DNS read the EndpointSlice. */
export function endpointSlice(
  { namespace, name, port }: SelectorlessService,
  { ready, notReady, draining = [] }: Endpoints,
): KubernetesObject {
  const conditionsOf = (address: string) => ({
    ready: ready.includes(address),
    ...(draining.includes(address) && { serving: true, terminating: true }),
  });
  const sorted = [...ready, ...notReady].sort();
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      namespace,
      name,
      labels: { 'endpointslice.kubernetes.io/managed-by': managedBy, 'kubernetes.io/service-name': name },
    },
    addressType: sorted.some((address) => address.includes(':')) ? 'IPv6' : 'IPv4',
    endpoints: sorted.map((address) => ({ addresses: [address], conditions: conditionsOf(address) })),
    ports: [{ ...port, protocol: 'TCP' }],
  };
}
