import { existsSync } from 'node:fs';
import { writeAtomically } from '../../../lab/state.ts';
import { systems } from '../../../lab/systems.ts';
import type { UpOptions } from '../../../lab/up.ts';
import { allContainers } from './containers.ts';
import { e2eKubernetesVersion, spare, writeDeclaration } from './declaration.ts';
import { fromJson } from './json.ts';
import { apply, cluster, kubeconfig, kubectl, lab, run, until, untilConverged } from './harness.ts';

/**
 * Recreates the lab's nodes and its Temporal, Vault and management etcd, then prepares Vault and the credentials. No cluster exists and no
 * Temporal worker runs yet. The nodes are spread over all of the lab's Debian releases, so that every test covers the oldest and the newest
 * Docker, containerd and OpenSSH.
 */
export async function freshLab(options: Pick<UpOptions, 'images' | 'systems'> = {}): Promise<void> {
  await lab.down();
  const images = e2eKubernetesVersion === undefined ? {} : { images: 'all older too' as const };
  await lab.up({ controlPlanes: 3, workers: 2, spares: 1, systems, ...images, ...options });
  await run('cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
}

/** Brings the cluster to the state in examples/demo.yaml, all powered on and converged, whatever the previous test left behind. */
export async function ensureCluster(): Promise<void> {
  if (existsSync(lab.paths.directory)) await lab.up();
  else await freshLab();
  await lab.startWorkers();
  const report = await apply(writeDeclaration());
  // On a busy machine the first operation may give up on a step. A later operation completes the work automatically.
  if (report.outcome !== 'converged')
    await untilConverged(300).catch((error: unknown) => {
      throw new Error(`the cluster did not converge: ${JSON.stringify(report, null, 2)}`, { cause: error });
    });
  await prepareKubectl();
}

/** Recreates the spare machine from scratch. Deletes its stored SSH host key, because the new machine has a different key. */
export async function freshSpare(): Promise<void> {
  await lab.removeNode(spare);
  await lab.addNode(spare);
  await run('etcdctl', 'del', '--prefix', `cke/${cluster}/host-keys/${lab.node(spare).address}`);
}

/** Writes a kubeconfig for kubectl, and waits until all Nodes are Ready. */
export async function prepareKubectl(): Promise<void> {
  writeAtomically(lab.paths.kubeconfig, await kubeconfig(), 0o600);
  await kubectl('wait', 'nodes', '--all', '--for=condition=Ready', '--timeout=120s');
}

interface NodeList {
  items: { metadata: { name: string; labels: Record<string, string> }; status: { conditions: Condition[] } }[];
}

interface Condition {
  type: string;
  status: string;
}

export async function kubernetesNodes(): Promise<NodeList['items']> {
  return fromJson<NodeList>(await kubectl('get', 'nodes', '--output', 'json')).items;
}

/** Waits until the Node's Ready condition is as `wanted`. */
export async function untilReady(name: string, wanted: 'True' | 'not True'): Promise<void> {
  await until(
    `Node ${name} with Ready ${wanted}`,
    async () => {
      const node = (await kubernetesNodes()).find(({ metadata }) => metadata.name === name);
      const ready = node?.status.conditions.find(({ type }) => type === 'Ready')?.status === 'True';
      return ready === (wanted === 'True') || undefined;
    },
    { seconds: 120 },
  );
}

/** Waits until a machine has no containers at all. */
export async function untilClean(name: string, seconds = 480): Promise<void> {
  const probe = async () => (await allContainers([lab.node(name)])).length === 0 || undefined;
  await until(`a clean ${name}`, probe, { seconds, everyMilliseconds: 1000 });
}
