import { ports } from '../../components/endpoint.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { builtInLabels, flannelName as name } from './labels.ts';

const namespace = 'kube-system';
const selector = { 'cke.cybozu.com/appname': name } as const;
const apiGroup = 'rbac.authorization.k8s.io';
const role = 'cke:flannel';

/** Flannel's own manifest uses 8081, which programs on the host's network often want for themselves. */
const healthPort = 10271;

/**
 * The objects of `network: flannel`: flanneld on every node, which connects the nodes' pod CIDRs by VXLAN. The CNI configuration and the
 * CNI programs reach the nodes like those of a declared `cni_conf_file`. Empty for any other network.
 */
export function flannel({ images: { flannel: image }, pod_subnet }: Declaration): KubernetesObject[] {
  if (image === undefined || pod_subnet === undefined) return [];
  const metadata = { name, namespace, labels: builtInLabels };
  return [
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: 'ClusterRole',
      metadata: { name: role, labels: builtInLabels },
      rules: [
        { apiGroups: [''], resources: ['nodes'], verbs: ['get', 'list', 'watch'] },
        { apiGroups: [''], resources: ['nodes/status'], verbs: ['patch'] },
      ],
    },
    {
      apiVersion: `${apiGroup}/v1`,
      kind: 'ClusterRoleBinding',
      metadata: { name: role, labels: builtInLabels },
      roleRef: { apiGroup, kind: 'ClusterRole', name: role },
      subjects: [{ kind: 'ServiceAccount', name, namespace }],
    },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata,
      data: { 'net-conf.json': JSON.stringify({ Network: pod_subnet, Backend: { Type: 'vxlan' } }) },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      metadata,
      spec: {
        selector: { matchLabels: selector },
        // The kernel keeps forwarding while flanneld restarts, so many nodes can be updated at once.
        updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: '25%' } },
        template: { metadata: { labels: { ...selector, 'k8s-app': name } }, spec: podSpec(image) },
      },
    },
  ];
}

const podSpec = (image: string): Json => ({
  serviceAccountName: name,
  hostNetwork: true,
  dnsPolicy: 'Default',
  priorityClassName: 'system-node-critical',
  enableServiceLinks: false,
  nodeSelector: { 'kubernetes.io/os': 'linux' },
  tolerations: [{ operator: 'Exists' }],
  containers: [flanneld(image)],
  volumes: [
    { name: 'config', configMap: { name } },
    { name: 'run', hostPath: { path: '/run/flannel', type: 'DirectoryOrCreate' } },
    { name: 'xtables-lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
  ],
});

const flanneld = (image: string): Json => ({
  name: 'flanneld',
  image,
  command: ['/opt/bin/flanneld'],
  args: [
    '--kube-subnet-mgr',
    '--ip-masq',
    // By default flanneld takes the interface of the default route, which is wrong on some nodes with two networks.
    '--iface=$(NODE_ADDRESS)',
    '--healthz-ip=127.0.0.1',
    `--healthz-port=${healthPort}`,
  ],
  env: [
    { name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
    { name: 'NODE_ADDRESS', valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } },
    // Through rivers, so that the pod network does not wait for kube-proxy.
    { name: 'KUBERNETES_SERVICE_HOST', value: '127.0.0.1' },
    { name: 'KUBERNETES_SERVICE_PORT', value: String(ports.rivers) },
  ],
  resources: { requests: { cpu: '50m', memory: '50Mi' } },
  readinessProbe: {
    httpGet: { host: '127.0.0.1', path: '/readyz', port: healthPort },
    periodSeconds: 3,
    timeoutSeconds: 3,
  },
  securityContext: { capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
  terminationMessagePolicy: 'FallbackToLogsOnError',
  volumeMounts: [
    { name: 'config', mountPath: '/etc/kube-flannel', readOnly: true },
    { name: 'run', mountPath: '/run/flannel' },
    { name: 'xtables-lock', mountPath: '/run/xtables.lock' },
  ],
});
