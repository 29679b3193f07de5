import { ports } from '../../components/endpoint.ts';
import { endpointSlice, type SelectorlessService, type Endpoints } from '../endpoint-slice.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { builtInLabels } from './labels.ts';

/**
 * The Service by which applications with their own etcd user (`cke-client etcd user add`) reach the cluster's etcd. Cybozu's CKE uses the
 * same Service name.
 */
const etcdService: SelectorlessService = {
  namespace: 'kube-system',
  name: 'cke-etcd',
  port: { name: 'etcd', port: ports.etcdClient },
};

/** The headless Service kube-system/cke-etcd: its name resolves to the members that are in sync. */
export const etcdServiceObject: KubernetesObject = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace: etcdService.namespace, name: etcdService.name, labels: builtInLabels },
  spec: { clusterIP: 'None', ports: [{ ...etcdService.port, protocol: 'TCP', targetPort: ports.etcdClient }] },
};

/** The EndpointSlice kube-system/cke-etcd. */
export const etcdEndpointSlice = (endpoints: Endpoints): KubernetesObject => endpointSlice(etcdService, endpoints);
