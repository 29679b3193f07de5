import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { corednsPorts } from './corefile.ts';
import { builtInLabels, corednsSelector, dnsNames } from './labels.ts';
import type { BuiltInInput } from './labels.ts';

/** UID and GID of the image's unprivileged user. */
const nonRootId = 65532;

/** Seconds before a pod is evicted from a not-ready or unreachable node. The default of 300 s is too long for DNS. */
const nodeDownTolerationSeconds = 30;

/** The CoreDNS Deployment. Its replicas never share a node, and are spread over zones if the nodes have zone labels. */
export function corednsDeployment({ declaration }: BuiltInInput): KubernetesObject {
  const labels = { ...corednsSelector, 'k8s-app': 'coredns' };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: dnsNames.app, namespace: 'kube-system', labels: builtInLabels },
    spec: {
      replicas: Math.min(2, declaration.nodes.length),
      strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } },
      selector: { matchLabels: corednsSelector },
      template: {
        metadata: { labels },
        spec: {
          serviceAccountName: dnsNames.account,
          priorityClassName: 'system-cluster-critical',
          dnsPolicy: 'Default',
          enableServiceLinks: false,
          nodeSelector: { 'kubernetes.io/os': 'linux' },
          tolerations,
          affinity: {
            podAntiAffinity: {
              requiredDuringSchedulingIgnoredDuringExecution: [
                { labelSelector: { matchLabels: corednsSelector }, topologyKey: 'kubernetes.io/hostname' },
              ],
            },
          },
          topologySpreadConstraints: [
            {
              maxSkew: 1,
              topologyKey: 'topology.kubernetes.io/zone',
              whenUnsatisfiable: 'ScheduleAnyway',
              labelSelector: { matchLabels: corednsSelector },
            },
          ],
          containers: [coredns(declaration.images.coredns)],
          volumes: [
            { name: 'config', configMap: { name: dnsNames.app, items: [{ key: 'Corefile', path: 'Corefile' }] } },
          ],
        },
      },
    },
  };
}

const tolerations: Json[] = [
  { key: 'node-role.kubernetes.io/control-plane', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node-role.kubernetes.io/master', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'cke.cybozu.com/master', operator: 'Exists' },
  { key: 'CriticalAddonsOnly', operator: 'Exists' },
  ...['not-ready', 'unreachable'].map((state) => ({
    key: `node.kubernetes.io/${state}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: nodeDownTolerationSeconds,
  })),
];

function coredns(image: string): Json {
  return {
    name: 'coredns',
    image,
    args: ['-conf', '/etc/coredns/Corefile'],
    ports: [
      { name: 'dns', containerPort: corednsPorts.dns, protocol: 'UDP' },
      { name: 'dns-tcp', containerPort: corednsPorts.dns, protocol: 'TCP' },
      { name: 'metrics', containerPort: corednsPorts.metrics, protocol: 'TCP' },
    ],
    resources: { requests: { cpu: '50m', memory: '100Mi' } },
    readinessProbe: { httpGet: { path: '/ready', port: corednsPorts.ready }, periodSeconds: 3 },
    livenessProbe: {
      httpGet: { path: '/health', port: corednsPorts.health },
      initialDelaySeconds: 60,
      failureThreshold: 5,
    },
    securityContext: {
      allowPrivilegeEscalation: false,
      // The CoreDNS binary has this file capability, so the kernel refuses to run the binary unless the container has it too.
      capabilities: { add: ['NET_BIND_SERVICE'], drop: ['ALL'] },
      readOnlyRootFilesystem: true,
      runAsGroup: nonRootId,
      runAsNonRoot: true,
      runAsUser: nonRootId,
    },
    // The last log lines become the termination message, which helps an operator to diagnose a DNS outage.
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [{ name: 'config', mountPath: '/etc/coredns', readOnly: true }],
  };
}
