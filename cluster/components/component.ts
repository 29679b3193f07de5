import type { imagesSchema } from '../declaration/schema/image-schema.ts';
import type { Images } from '../declaration/images.ts';
import type { Options } from '../declaration/service-options.ts';

interface ComponentInfo {
  /** The nodes on which the component runs by default. The field `runs` of its `ComponentDefinition` can override this. */
  runsOn: 'every node' | 'control planes';
  /** The component's field of `options` in cluster.yaml. */
  options: keyof Options;
  /** The component's field of `images` in cluster.yaml. The field has to be in the schema and have a default. */
  image: keyof Images & keyof (typeof imagesSchema)['shape'];
  /** Ports that the component listens on. No other program on the node may use them. */
  ports: readonly number[];
}

/**
 * The containers that we run on nodes, in start order, and their field names in cluster.yaml. The containers have the same names as in
 * Cybozu's original CKE, so that runbooks written for CKE still work. `componentDefinitions` (component-spec.ts) describes each container,
 * and `decide()` determines when to start it.
 */
export const componentInfo = {
  rivers: { runsOn: 'every node', options: 'rivers', image: 'rivers', ports: [16443] },
  'etcd-rivers': { runsOn: 'control planes', options: 'etcd-rivers', image: 'rivers', ports: [12379] },
  etcd: { runsOn: 'control planes', options: 'etcd', image: 'etcd', ports: [2379, 2380] },
  'vault-kms': { runsOn: 'control planes', options: 'vault-kms', image: 'vault-kms', ports: [10270] },
  'kube-apiserver': { runsOn: 'control planes', options: 'kube-api', image: 'kube-apiserver', ports: [6443] },
  'kube-controller-manager': {
    runsOn: 'control planes',
    options: 'kube-controller-manager',
    image: 'kube-controller-manager',
    ports: [10257],
  },
  'kube-scheduler': { runsOn: 'control planes', options: 'kube-scheduler', image: 'kube-scheduler', ports: [10259] },
  kubelet: { runsOn: 'every node', options: 'kubelet', image: 'kubelet', ports: [10250, 10248] },
  'kube-proxy': { runsOn: 'every node', options: 'kube-proxy', image: 'kube-proxy', ports: [10249] },
} as const satisfies Record<string, ComponentInfo>;

export type Component = keyof typeof componentInfo;

/** All components, in the order in which they start. */
export const components = Object.keys(componentInfo) as Component[];
