import type { KubernetesObject } from '../kubernetes-object.ts';
import { administratorsBinding } from './administrators.ts';
import { apiServerAccess } from './api-server-access.ts';
import { clusterDns } from './cluster-dns.ts';
import { etcdServiceObject } from './etcd-service.ts';
import { flannel } from './flannel.ts';
import type { BuiltInInput } from './labels.ts';
import { nodeDns } from './node-dns.ts';

/** The objects that every cluster has. Workloads come last, after the objects that they refer to. */
export function builtInObjects(input: BuiltInInput): KubernetesObject[] {
  const objects = [
    ...apiServerAccess(),
    ...administratorsBinding(input.declaration),
    etcdServiceObject,
    ...flannel(input.declaration),
    ...clusterDns(input),
    ...nodeDns(input),
  ];
  return [...objects.filter((one) => !runsPods(one)), ...objects.filter(runsPods)];
}

/** Whether an object creates pods. */
export function runsPods({ kind }: Pick<KubernetesObject, 'kind'>): boolean {
  return kind === 'Deployment' || kind === 'DaemonSet';
}
