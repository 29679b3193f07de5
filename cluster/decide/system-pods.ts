import { cniProgramDirectory, upstreamCniPlugins } from '../components/cni.ts';
import type { Images } from '../declaration/images.ts';
import type { Blocker, Wait } from '../plan.ts';
import type { DnsHealth, UnreadyPod } from '../resources/built-in/pod-health.ts';
import { kubernetesNode } from '../view.ts';
import { nothing, type PlanningRule } from './facts.ts';
import { secondsBetween } from './seconds-between.ts';

/** Seconds that DNS may be without a ready pod before a blocker is reported. This allows time for pulling the images. */
const dnsGraceSeconds = 180;

interface DnsWorkload {
  name: string;
  /** The first words of the blocker's message. */
  trouble: string;
  image: 'coredns' | 'unbound';
  /** The workload's kind as kubectl spells it: `deployment` or `daemonset`. */
  kind: string;
}

const dnsWorkloads: Record<keyof DnsHealth, DnsWorkload> = {
  cluster: {
    name: 'cluster DNS',
    trouble: 'cluster DNS is not working',
    image: 'coredns',
    kind: 'deployment',
  },
  nodes: {
    name: 'the DNS cache of nodes',
    trouble: 'the DNS cache is not working on some nodes',
    image: 'unbound',
    kind: 'daemonset',
  },
};

/**
 * A cluster is converged only while its DNS works. One ready CoreDNS pod is enough. The node-local DNS cache has to be ready on every
 * node, since pods query only the cache of their own node. Nodes that are not Ready don't count, because the rules `readiness` and
 * `reachability` already report them.
 */
export const reportDnsHealth: PlanningRule = ({ declaration, observation }) => {
  const { kubernetes, at } = observation;
  if (kubernetes.state !== 'observed' || kubernetes.dns === undefined) return nothing;
  const { dns, outdatedObjects } = kubernetes;
  // Report nothing while Kubernetes objects still have to be applied, because applying them may repair DNS.
  if (outdatedObjects.length > 0) return nothing;
  if (declaration.nodes.every(({ name }) => kubernetesNode(observation, name)?.ready !== 'true')) return nothing;
  const waits: Wait[] = [];
  const blockers: Blocker[] = [];
  for (const part of ['cluster', 'nodes'] as const) {
    const { idle: unreadyPod } = dns[part];
    if (unreadyPod === undefined) continue;
    const { name, trouble } = dnsWorkloads[part];
    const because = describeUnreadyPod(unreadyPod);
    if (secondsBetween(unreadyPod.since, at) < dnsGraceSeconds) waits.push({ on: name, because, until: 'started' });
    else
      blockers.push({
        gate: 'dns-not-serving',
        code: 'NotHealthy',
        because: `${trouble}: ${because}`,
        fix: fixFor(unreadyPod, dnsWorkloads[part], declaration.images),
      });
  }
  return { ...nothing, waits, blockers };
};

function describeUnreadyPod({ name, node, state, because }: UnreadyPod): string {
  if (state === 'missing') return `a pod of ${name} is missing: ${because}`;
  return `pod ${name}${node === undefined ? '' : ` on ${node}`}: ${because}`;
}

function fixFor({ name, node = '', state, because }: UnreadyPod, { image, kind }: DnsWorkload, images: Images): string {
  const program = /failed to find plugin "([^"]+)" in path/.exec(because)?.[1];
  if (program !== undefined) return missingCniProgramFix(program, node, images['cni-plugins']);
  if (state === 'missing')
    return `${admissionFix(because)}, then: kubectl --namespace kube-system rollout restart ${kind} ${name}`;
  if (state === 'pulling')
    return `make the registry reachable from ${node}, or correct images.${image} in cluster.yaml`;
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
