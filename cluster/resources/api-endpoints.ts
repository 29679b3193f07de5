import { ports } from '../components/endpoint.ts';
import { endpointSlice, type SelectorlessService, type Endpoints } from './endpoint-slice.ts';
import type { KubernetesObject } from './kubernetes-object.ts';

/** The Service by which pods reach the API. We maintain its endpoints; the API servers don't (`--endpoint-reconciler-type=none`). */
export const apiService: SelectorlessService = {
  namespace: 'default',
  name: 'kubernetes',
  port: { name: 'https', port: ports.apiServer },
};

/** The Endpoints object default/kubernetes. Its label disables EndpointSlice mirroring, because we write the EndpointSlice ourselves. */
export function apiEndpointsObject({ ready, notReady }: Endpoints): KubernetesObject {
  return {
    apiVersion: 'v1',
    kind: 'Endpoints',
    metadata: {
      namespace: 'default',
      name: 'kubernetes',
      labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' },
    },
    subsets: ready.length + notReady.length === 0 ? [] : [subset({ ready, notReady })],
  };
}

function subset({ ready, notReady }: Endpoints) {
  return {
    ...(ready.length > 0 && { addresses: ready.map((ip) => ({ ip })) }),
    ...(notReady.length > 0 && { notReadyAddresses: notReady.map((ip) => ({ ip })) }),
    ports: [{ ...apiService.port, protocol: 'TCP' }],
  };
}

/** The EndpointSlice default/kubernetes. */
export const apiEndpointSlice = (endpoints: Endpoints): KubernetesObject => endpointSlice(apiService, endpoints);
