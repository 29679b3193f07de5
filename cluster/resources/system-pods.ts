import { cniProgramDirectory, upstreamCniPlugins } from '../components/specs/cni.ts';
import type { Images } from '../declaration/images.ts';
import type { NetworkHealth, UnreadyPod } from './built-in/pod-health.ts';
import { kubernetesNode } from '../view.ts';
import { combine, nothing, type Contribution, type Facts, type PlanningRule } from '../reconcile/facts.ts';
import { secondsBetween } from '../reconcile/seconds-between.ts';

/** Seconds that a workload may be without a ready pod, and without progress, before a blocker is reported. An image that is on its way gets longer. */
const graceSeconds = ({ state }: UnreadyPod): number => (state === 'downloading' ? 540 : 180);

/** A workload in kube-system that the cluster can't do without. */
interface Workload {
  name: string;
  gate: 'dns-not-serving' | 'network-not-serving';
  /** The first words of the blocker's message. */
  trouble: string;
  /** The field of cluster.yaml that names the workload's image. */
  imageField: string;
  /** The workload's kind as kubectl spells it. */
  kind: 'deployment' | 'daemonset';
}

const clusterDns: Workload = {
  name: 'cluster DNS',
  gate: 'dns-not-serving',
  trouble: 'cluster DNS is not working',
  imageField: 'images.coredns',
  kind: 'deployment',
};

const dnsCache: Workload = {
  name: 'the DNS cache of nodes',
  gate: 'dns-not-serving',
  trouble: 'the DNS cache is not working on some nodes',
  imageField: 'images.unbound',
  kind: 'daemonset',
};

const podNetwork = ({ network, ready, wanted }: NetworkHealth): Workload => ({
  name: 'the pod network',
  gate: 'network-not-serving',
  trouble: `the pod network ${network} is ready on only ${ready} of ${wanted} nodes`,
  imageField: network === 'flannel' ? 'images.flannel' : 'images.registry_mirror',
  kind: 'daemonset',
});

/**
 * A cluster is converged only while its declared pod network and its DNS work. One ready CoreDNS pod is enough. The network and the DNS
 * cache have to be ready on every node, since pods use only those of their own node. Nodes that are down don't count, because the rules
 * `readiness` and `reachability` already report them.
 */
export const reportSystemPods: PlanningRule = (facts) => {
  const { declaration, observation } = facts;
  const { kubernetes } = observation;
  // Report nothing while Kubernetes objects still have to be applied, because applying them may repair the pods.
  if (kubernetes.state !== 'observed' || kubernetes.outdatedObjects.length > 0) return nothing;
  const { network, dns } = kubernetes;
  // CoreDNS needs the pod network, so its failure would only be a consequence.
  if (network?.idle !== undefined) return report(facts, podNetwork(network), network.idle);
  if (declaration.nodes.every(({ name }) => kubernetesNode(observation, name)?.ready !== 'true')) return nothing;
  return combine([report(facts, clusterDns, dns?.cluster.idle), report(facts, dnsCache, dns?.nodes.idle)]);
};

/** Restarts flanneld where it has outlived its node's Node object. A node that leaves the cluster keeps the pods of its DaemonSets. */
export const announceFlannel: PlanningRule = ({ observation: { kubernetes } }) => {
  const nodes = (kubernetes.state === 'observed' && kubernetes.network?.unannounced) || [];
  const targets = nodes.map((node) => ({ node, because: 'the node has registered again' }));
  return targets.length === 0
    ? nothing
    : { ...nothing, steps: [{ kind: 'restart-flannel', targets, disruption: 'none' }] };
};

function report({ declaration, observation }: Facts, workload: Workload, pod: UnreadyPod | undefined): Contribution {
  if (pod === undefined) return nothing;
  const because = describeUnreadyPod(pod);
  // The time for which its node was down does not count against a pod.
  const nodeSince = pod.node === undefined ? undefined : kubernetesNode(observation, pod.node)?.readySince;
  const seconds = Math.min(
    ...[pod.since, nodeSince ?? pod.since].map((since) => secondsBetween(since, observation.at)),
  );
  if (seconds < graceSeconds(pod))
    return { ...nothing, waits: [{ on: workload.name, kind: workload.gate, because, until: 'started' }] };
  const { gate, trouble } = workload;
  const fix = fixFor(pod, workload, declaration.images);
  const nodes = pod.node === undefined ? [] : [pod.node];
  return { ...nothing, blockers: [{ gate, code: 'NotHealthy', nodes, because: `${trouble}: ${because}`, fix }] };
}

function describeUnreadyPod({ name, node, state, because }: UnreadyPod): string {
  if (state === 'missing') return `a pod of ${name} is missing: ${because}`;
  return `pod ${name}${node === undefined ? '' : ` on ${node}`}: ${because}`;
}

function fixFor(
  { name, node = '', state, because }: UnreadyPod,
  { imageField, kind }: Workload,
  images: Images,
): string {
  const program = /failed to find plugin "([^"]+)" in path/.exec(because)?.[1];
  if (program !== undefined) return missingCniProgramFix(program, node, images['cni-plugins']);
  if (state === 'missing')
    return `${admissionFix(because)}, then: kubectl --namespace kube-system rollout restart ${kind} ${name}`;
  if (because.includes('failed to get sandbox image'))
    return `declare an images.pause that ${node} can pull, then: cke-client nodes prepare cluster.yaml ${node}`;
  if (state === 'pulling' || state === 'downloading')
    return `make the registry reachable from ${node}, or correct ${imageField} in cluster.yaml`;
  if (state === 'running') return `kubectl --namespace kube-system logs ${name} --all-containers`;
  if (state === 'crashing') return `kubectl --namespace kube-system logs ${name} --all-containers --previous`;
  return `kubectl --namespace kube-system describe pod ${name}`;
}

/**
 * Advice on how to install a missing CNI program. The command uses Docker, which every node has; package names differ between
 * distributions.
 */
function missingCniProgramFix(program: string, node: string, image: string | undefined): string {
  if (!upstreamCniPlugins.includes(program))
    return `restart the pod of the network plug-in on ${node}, which installs ${program}`;
  if (image === undefined) return `put ${program} into ${cniProgramDirectory} of ${node}`;
  const copy = `cd ${cniProgramDirectory}; for p in *; do [ -e /to/$p ] || cp $p /to/; done`;
  return `on ${node}: docker run --rm --user 0 --security-opt label=disable --volume ${cniProgramDirectory}:/to --entrypoint sh ${image} -c '${copy}'`;
}

function admissionFix(because: string): string {
  const webhook = /webhook "([^"]+)"/.exec(because)?.[1];
  if (webhook !== undefined) return `exclude kube-system from webhook ${webhook}, or repair the webhook`;
  if (because.includes('exceeded quota')) return 'raise the ResourceQuota of kube-system';
  return 'remove the policy or admission rule that rejects the pod';
}
