import type { V1Endpoints, V1EndpointSlice } from '@kubernetes/client-node';
import { apiEndpointsObject, apiEndpointSlice } from '../../cluster/resources/api-endpoints.ts';
import { etcdEndpointSlice } from '../../cluster/resources/built-in/etcd-service.ts';
import { endpointsIn, type Endpoints } from '../../cluster/resources/endpoint-slice.ts';
import type { AsJson } from './core.ts';
import { applyLiveObject, readLiveObject } from './objects.ts';
import type { ApiServer } from './servers.ts';

const noEndpoints: Endpoints = { ready: [], notReady: [] };

/** Sets the Endpoints and the EndpointSlice of the Service default/kubernetes. The slice is written first, because kube-proxy reads it. */
export async function setApiEndpointsAt(server: ApiServer, endpoints: Endpoints): Promise<void> {
  await applyLiveObject(server, apiEndpointSlice(endpoints));
  await applyLiveObject(server, apiEndpointsObject(endpoints));
}

/**
 * Returns the addresses behind the Service default/kubernetes. An address counts as ready only if both the Endpoints object and the
 * EndpointSlice list it as ready.
 */
export async function apiEndpointsAt(server: ApiServer): Promise<Endpoints> {
  const [slice, endpoints] = await Promise.all([
    sliceAt(server, apiEndpointSlice),
    readLiveObject(server, apiEndpointsObject(noEndpoints)),
  ]);
  return mergeEndpoints(slice, endpoints ? fromEndpointsObject(endpoints) : noEndpoints);
}

/** Sets the addresses behind the Service kube-system/cke-etcd. */
export function setEtcdEndpointsAt(server: ApiServer, endpoints: Endpoints): Promise<void> {
  return applyLiveObject(server, etcdEndpointSlice(endpoints));
}

/** The addresses behind the Service kube-system/cke-etcd. */
export function etcdEndpointsAt(server: ApiServer): Promise<Endpoints> {
  return sliceAt(server, etcdEndpointSlice);
}

async function sliceAt(server: ApiServer, sliceOf: typeof etcdEndpointSlice): Promise<Endpoints> {
  const slice = await readLiveObject(server, sliceOf(noEndpoints));
  return slice ? fromEndpointSlice(slice as AsJson<V1EndpointSlice>) : noEndpoints;
}

function mergeEndpoints(slice: Endpoints, legacyEndpoints: Endpoints): Endpoints {
  const ready = slice.ready.filter((address) => legacyEndpoints.ready.includes(address)).sort();
  const all = new Set([...slice.ready, ...slice.notReady, ...legacyEndpoints.ready, ...legacyEndpoints.notReady]);
  const notReady = [...all].filter((address) => !ready.includes(address)).sort();
  // `draining` comes from the slice alone, because an Endpoints object can't mark an address as terminating.
  return endpointsIn({ ready, notReady, draining: slice.draining ?? [] });
}

function fromEndpointSlice({ endpoints }: AsJson<V1EndpointSlice>): Endpoints {
  const list = endpoints ?? [];
  const addresses = (some: typeof list) => some.flatMap((one) => one.addresses);
  return endpointsIn({
    ready: addresses(list.filter(({ conditions }) => conditions?.ready !== false)),
    notReady: addresses(list.filter(({ conditions }) => conditions?.ready === false)),
    draining: addresses(list.filter(({ conditions }) => conditions?.terminating === true)),
  });
}

function fromEndpointsObject({ subsets }: AsJson<V1Endpoints>): Endpoints {
  const list = subsets ?? [];
  return {
    ready: list.flatMap(({ addresses }) => (addresses ?? []).map(({ ip }) => ip)),
    notReady: list.flatMap(({ notReadyAddresses }) => (notReadyAddresses ?? []).map(({ ip }) => ip)),
  };
}
