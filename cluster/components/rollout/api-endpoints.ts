import { controlPlanes } from '../../declaration/nodes.ts';
import { isOutOfService } from '../../maintenance/out-of-service.ts';
import type { Facts } from '../../reconcile/facts.ts';
import type { Step } from '../../reconcile/step.ts';
import { endpointsChangeText, endpointsIn, sameEndpoints } from '../../resources/endpoint-slice.ts';
import { conditionOf, isRunning } from './placement.ts';
import type { Placement } from './placement.ts';

/** Whether clients inside the cluster may be sent to this API server now. */
export function isReadyEndpoint({ observation }: Facts, { node }: Pick<Placement, 'node'>): boolean {
  const { kubernetes } = observation;
  return kubernetes.state === 'observed' && kubernetes.apiEndpoints.ready.includes(node.address);
}

/**
 * Whether clients may be sent to an API server on another node. While Kubernetes can't be observed, every running or restarting API server
 * is assumed to receive clients.
 */
export function mayOtherApiServersBeReady({ observation }: Facts, { node }: Pick<Placement, 'node'>): boolean {
  const { kubernetes, nodes, departing = {} } = observation;
  if (kubernetes.state === 'observed') return kubernetes.apiEndpoints.ready.some((address) => address !== node.address);
  const departingNodes = Object.entries(departing).map(([name, { seen }]) => [name, seen] as const);
  return [...Object.entries(nodes), ...departingNodes].some(([name, seen]) => {
    if (name === node.name || seen.state !== 'observed') return false;
    const condition = conditionOf(seen.containers['kube-apiserver']);
    return isRunning(condition) || condition === 'restarting';
  });
}

/** Points the Service default/kubernetes at the API servers that are healthy and are not about to be replaced, rebooted or repaired. */
export function endpointSteps(
  { declaration, observation }: Facts,
  servers: Placement[],
  nextToReplace: Placement | undefined,
): Step[] {
  const { kubernetes } = observation;
  if (kubernetes.state !== 'observed') return [];
  const healthy = servers.filter((one) => one.condition === 'healthy' && one !== nextToReplace);
  const inService = healthy.filter(({ node }) => !isOutOfService({ declaration, observation }, node.name));
  const serving = (inService.length > 0 ? inService : healthy).map(({ node }) => node.address);
  const notReady = controlPlanes(declaration)
    .map(({ address }) => address)
    .filter((address) => !serving.includes(address));
  const { ready } = kubernetes.apiEndpoints;
  const draining = nextToReplace?.condition === 'healthy' ? [nextToReplace.node.address] : [];
  const wanted = endpointsIn({ ready: serving, notReady, draining });
  if (serving.length === 0 || sameEndpoints(kubernetes.apiEndpoints, wanted)) return [];
  const because =
    nextToReplace && ready.includes(nextToReplace.node.address)
      ? `${nextToReplace.node.name} is withdrawn before its API server is replaced: ${nextToReplace.drift}`
      : endpointsChangeText(kubernetes.apiEndpoints, wanted);
  return [{ kind: 'update-api-endpoints', ...wanted, because, disruption: 'none' }];
}
