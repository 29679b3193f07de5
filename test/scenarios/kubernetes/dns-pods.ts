import { join } from 'node:path';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { kubectl, lab, until } from '../support/harness.ts';

export interface Pod {
  metadata: { name: string; uid: string };
  spec: { nodeName: string };
  status: { podIP: string; containerStatuses: { restartCount: number }[] };
}

const workload = join(import.meta.dirname, 'dns-workload.yaml');
export const serviceDnsName = (name: string) => `${name}.default.svc.cluster.local`;

export async function runningPods(selector: string, namespace = 'default'): Promise<Pod[]> {
  const running = '--field-selector=status.phase=Running';
  const text = await kubectl('get', 'pods', '-n', namespace, '-l', selector, running, '--output', 'json');
  return fromJson<{ items: Pod[] }>(text).items;
}

export const dnsClientPods = () => runningPods('app=everywhere');
export const execInDnsPod = ({ metadata }: Pod, ...argv: string[]) =>
  kubectl('exec', metadata.name, '--container', 'ask', '--', ...argv);

/** Resolves a name in a pod. Returns the IPv4 addresses and the DNS server used, or undefined if the lookup fails. */
export async function lookUp(pod: Pod, name: string): Promise<{ server: string; addresses: string[] } | undefined> {
  const command = `kubectl exec ${pod.metadata.name} --container ask -- nslookup -type=a ${name}`;
  const { code, stdout } = await lab.run('sh', ['-c', command]);
  if (code !== 0) return undefined;
  const found = [...stdout.matchAll(/^Address:\s+(\S+)$/gm)].map(([, address = '']) => address);
  const [server = '', ...addresses] = found;
  return { server: server.replace(/:53$/, ''), addresses: addresses.sort() };
}

/** Retries `lookUp` until it succeeds, because a new name takes a moment to resolve on every node. */
export const untilResolved = (pod: Pod, name: string) =>
  until(`${name} in ${pod.metadata.name}`, () => lookUp(pod, name), { seconds: 120, everyMilliseconds: 1000 });

export const firstDnsClientPod = async (): Promise<Pod> => {
  const [pod] = await dnsClientPods();
  if (pod === undefined) throw new Error('no pod');
  return pod;
};

/** Brings up the cluster with a pod for DNS lookups on each node, and waits until DNS is ready. */
export async function startPods(): Promise<void> {
  await ensureCluster();
  await kubectl('apply', '-f', workload);
  await kubectl('rollout', 'status', 'daemonset/everywhere', '--timeout=240s');
  for (const workloadName of ['daemonset/node-dns', 'deployment/cluster-dns'])
    await kubectl('rollout', 'status', '--namespace', 'kube-system', workloadName, '--timeout=240s');
}

export async function deletePods(): Promise<void> {
  await kubectl('delete', '-f', workload, '--ignore-not-found');
  await ensureCluster();
}
