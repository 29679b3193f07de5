import type { Declaration } from '../../declaration/declaration.ts';
import type { Json } from '../../declaration/service-options.ts';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { builtInLabels, dnsNames } from './labels.ts';
import type { BuiltInInput } from './labels.ts';
import { unboundConf, unboundPaths, unboundPaths as paths } from './unbound-conf.ts';

/** Name of the environment variable with the address of the pod's node. */
const nodeAddressVariable = 'NODE_ADDRESS';

/**
 * Shell script that starts Unbound. Unbound listens only on the node's address, so it can run alongside other resolvers, such as
 * systemd-resolved on 127.0.0.53. If no upstreams are declared, Unbound forwards to the name servers in the node's resolv.conf, skipping
 * loopback addresses and its own address. If that leaves no server, Unbound queries the root servers.
 */
const startUnbound = `own=$${nodeAddressVariable}
printf 'server:\\n  interface: %s\\n  access-control: %s allow\\n' "$own" "$own" >${paths.own}
upstreams=
while read -r key address rest; do
  [ "$key" = nameserver ] || continue
  case $address in 127.*|::1|"$own") ;; *) upstreams="$upstreams  forward-addr: $address
" ;; esac
done </etc/resolv.conf
: >${paths.nodeUpstreams}
[ -z "$upstreams" ] || printf 'forward-zone:\\n  name: "."\\n%s' "$upstreams" >${paths.nodeUpstreams}
cat ${paths.wanted} >${paths.running}
exec unbound -d -p -c ${paths.running}
`;

/**
 * Shell script that reloads Unbound when the ConfigMap changes, without restarting the pod. Unbound keeps its cache if its version
 * supports `reload_keep_cache`. The script ignores a configuration that fails `unbound-checkconf`.
 */
const reloadUnbound = `control() { unbound-control -q -c ${paths.running} "$@"; }
while sleep 2; do
  [ -e ${paths.running} ] && [ "$(cat ${paths.wanted})" = "$(cat ${paths.running})" ] && continue
  unbound-checkconf ${paths.wanted} >/dev/null || continue
  cat ${paths.wanted} >${paths.running}
  if control reload_keep_cache || control reload; then echo 'took up the new configuration'; else rm -f ${paths.running}; fi
done
`;

const name = dnsNames.cache;
const namespace = 'kube-system';
const selector = { 'cke.cybozu.com/appname': name } as const;

/** The DNS cache of each node, on port 53 of the node's address. Kubelets configure this cache as the pods' resolver. */
export function nodeDns(input: BuiltInInput): KubernetesObject[] {
  return [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, namespace, labels: builtInLabels },
      data: { 'unbound.conf': unboundConf(input) },
    },
    daemonSet(input),
  ];
}

/**
 * During a rolling update, a node's new pod starts before the old pod stops. Both listen on the same port (SO_REUSEPORT), so no query is
 * refused. The configuration is not part of the pod template, so changing it does not restart the pods.
 */
function daemonSet({ declaration }: BuiltInInput): KubernetesObject {
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { name, namespace, labels: builtInLabels },
    spec: {
      selector: { matchLabels: selector },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: '35%', maxUnavailable: 0 } },
      template: {
        metadata: { labels: { ...selector, 'k8s-app': 'unbound' } },
        spec: {
          hostNetwork: true,
          dnsPolicy: 'Default',
          priorityClassName: 'system-node-critical',
          automountServiceAccountToken: false,
          enableServiceLinks: false,
          terminationGracePeriodSeconds: 1,
          nodeSelector: { 'kubernetes.io/os': 'linux' },
          tolerations: [{ operator: 'Exists' }],
          containers: containers(declaration),
          volumes: [
            { name: 'config', configMap: { name, items: [{ key: 'unbound.conf', path: 'unbound.conf' }] } },
            { name: 'run', emptyDir: { medium: 'Memory' } },
          ],
        },
      },
    },
  };
}

const runMount = { name: 'run', mountPath: '/run/unbound' } as const;

function containers({ images, dns_exporter }: Declaration): Json[] {
  const image = images.unbound;
  const volumeMounts = [{ name: 'config', mountPath: '/etc/unbound', readOnly: true }, runMount];
  const probe = { tcpSocket: { port: 53 }, timeoutSeconds: 2 };
  return [
    {
      name: 'unbound',
      image,
      command: ['sh', '-c', startUnbound],
      env: [{ name: nodeAddressVariable, valueFrom: { fieldRef: { fieldPath: 'status.hostIP' } } }],
      resources: { requests: { cpu: '50m', memory: '100Mi' } },
      readinessProbe: { ...probe, periodSeconds: 3 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
      securityContext: securityContext(['NET_BIND_SERVICE']),
      volumeMounts,
    },
    {
      name: 'reload',
      image,
      command: ['sh', '-c', reloadUnbound],
      resources: { requests: { cpu: '5m', memory: '10Mi' } },
      securityContext: securityContext([]),
      volumeMounts,
    },
    ...(dns_exporter ? [exporter(images['unbound-exporter'])] : []),
  ];
}

/**
 * The metrics exporter. During a rolling update, the exporters of a node's old and new pod listen on the same port. The pod spec does not
 * declare that port, because the scheduler would then refuse to put both pods on one node.
 */
const exporter = (image: string): Json => ({
  name: 'exporter',
  image,
  args: [`-unbound.host=unix://${unboundPaths.control}`, '-web.reuse-port=true'],
  resources: { requests: { cpu: '5m', memory: '20Mi' } },
  // Runs as root, because the image's default user has no access to Unbound's control socket.
  securityContext: { ...securityContext([]), runAsGroup: 0, runAsUser: 0 },
  volumeMounts: [runMount],
});

const securityContext = (add: string[]) => ({
  allowPrivilegeEscalation: false,
  capabilities: { ...(add.length > 0 && { add }), drop: ['ALL'] },
  readOnlyRootFilesystem: true,
});
