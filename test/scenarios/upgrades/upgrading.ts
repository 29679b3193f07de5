import { join } from 'node:path';
import { expect } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import type { ImageChoice } from '../../../lab/images/image-store.ts';
import { repository, writeAtomically } from '../../../lab/state.ts';
import { allContainers } from '../support/containers.ts';
import { declaredNames, workerNames } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { sampleRunning } from './sample-running.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import { clientCredentials } from '../support/servers.ts';
import {
  apply,
  cluster,
  printMeasurement,
  kubectl,
  lab,
  reconcile,
  run,
  formatSeconds,
  status,
} from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { startRiversClients } from '../../workload/rivers-clients.ts';

export const controlPlanes = declaredNames.filter((name) => !workerNames.includes(name));

/**
 * Runs `change` under load, while an extra client on every node sends requests through rivers and retries failed attempts.
 * Checks that none of these requests fails, and that neither etcd nor kube-apiserver is ever down on several nodes at once.
 */
export async function withRiversClients<T>(what: string, change: () => Promise<T>): Promise<T> {
  const { kubernetes } = await clientCredentials();
  const nodes = declaredNames.map((name) => lab.node(name));
  return underLoad(what, async () => {
    const clients = startRiversClients(nodes, kubernetes);
    const samplers = ['kube-apiserver', 'etcd'].map((component) => sampleRunning(component, controlPlanes));
    const result = await change();
    const downTogether = (await Promise.all(samplers.map((one) => one.stop()))).flat();
    const requests = clients.stop();
    const failed = requests.filter(({ outcome }) => outcome === 'failed');
    const retried = requests.filter(({ failures }) => failures.length > 0);
    printMeasurement(
      `${what}: requests through rivers`,
      `${requests.length}, ${retried.length} tried again, ${failed.length} failed`,
    );
    expect(requests.length).toBeGreaterThan(100);
    expect(failed, 'requests that failed').toEqual([]);
    expect(downTogether, 'etcd or kube-apiserver was down on several nodes at once').toEqual([]);
    return result;
  });
}

/** Applies a declaration, checks that the cluster converges, and prints how long the apply took. */
export async function applyUpgrade(what: string, file: string): Promise<OperationReport> {
  const begun = performance.now();
  const report = await apply(file);
  printMeasurement(`${what}: apply`, `${formatSeconds(performance.now() - begun)}, ${report.done.length} steps`);
  expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
  return report;
}

/** Builds the declared cluster in a fresh lab, and deploys pods and a Service on it. */
export async function buildClusterWithWorkload(declaration: () => string, images: ImageChoice): Promise<void> {
  await freshLab({ images });
  await lab.startWorkers();
  // On a busy machine the first operation may give up on a step. The next operation then completes the work.
  const report = await apply(declaration());
  const { outcome, failed, blockers } = report.outcome === 'converged' ? report : await reconcile();
  expect({ outcome, failed, blockers }).toEqual({ outcome: 'converged', failed: [], blockers: [] });
  await prepareKubectl();
  await kubectl('apply', '--filename', join(repository, 'lab/demo/workload.yaml'));
  await kubectl('rollout', 'status', 'deployment/echo', '--timeout=120s');
  await kubectl('rollout', 'status', 'deployment/asker', '--timeout=120s');
}

/** Checks rule S-03 from container start times: the components that depend on the API servers started after the last API server. */
export async function expectUpgradeOrder(): Promise<void> {
  const containers = await allContainers();
  const started = (name: string) =>
    containers.filter((one) => one.name === name).map((one) => Date.parse(one.startedAt));
  const apiServerStarts = started('kube-apiserver').toSorted((a, b) => a - b);
  const lastApiServerStart = Math.max(...apiServerStarts);
  for (const component of ['kube-controller-manager', 'kube-scheduler', 'kubelet', 'kube-proxy'])
    expect(Math.min(...started(component)), component).toBeGreaterThan(lastApiServerStart);
}

interface NodeList {
  items: {
    metadata: { name: string };
    status: { nodeInfo: { kubeletVersion: string }; conditions: { type: string; status: string }[] };
  }[];
}

export async function expectKubeletVersion(kubernetes: string): Promise<void> {
  const { items } = fromJson<NodeList>(await kubectl('get', 'nodes', '--output', 'json'));
  const nodeSummaries = items.map(({ metadata, status: { nodeInfo, conditions } }) => {
    const ready = conditions.find(({ type }) => type === 'Ready')?.status;
    return `${metadata.name} ${nodeInfo.kubeletVersion} Ready ${ready}`;
  });
  expect(nodeSummaries.sort()).toEqual(declaredNames.map((name) => `${name} v${kubernetes} Ready True`));
}

/**
 * Runs etcdctl as user root of the cluster's etcd, as an operator would.
 * Overrides the lab's ETCDCTL_* variables, which point to the management etcd.
 */
export async function etcdctl(...args: string[]): Promise<void> {
  const root = fromJson<{ endpoints: string[]; ca: string; cert: string; key: string }>(
    await run('cke-client', 'etcd', 'root-cert', '--cluster', cluster),
  );
  const files = { CACERT: root.ca, CERT: root.cert, KEY: root.key };
  const variables = Object.entries(files).map(([name, pem]) => {
    const file = join(lab.paths.directory, `etcd-root-${name}`);
    writeAtomically(file, pem, 0o600);
    return `ETCDCTL_${name}=${file}`;
  });
  await run('env', `ETCDCTL_ENDPOINTS=${root.endpoints.join(',')}`, ...variables, 'etcdctl', ...args);
}

export async function expectEtcdVersion(version: string): Promise<void> {
  const containers = (await allContainers()).filter(({ name }) => name === 'etcd');
  const images = containers.map(({ node, labels }) => `${node} ${/etcd:v[\d.]+/u.exec(labels['cke.spec'] ?? '')?.[0]}`);
  expect(images.sort()).toEqual(controlPlanes.map((name) => `${name} etcd:v${version}`));
}

export async function expectNoDrift(): Promise<void> {
  expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
  const { view } = await status();
  const drifts = view?.nodes.flatMap(({ name, components }) =>
    components.flatMap(({ component, drift }) => (drift === undefined ? [] : [`${name} ${component}: ${drift}`])),
  );
  expect(drifts).toEqual([]);
}

interface PodList {
  items: { metadata: { name: string; uid: string }; status: { containerStatuses?: { restartCount: number }[] } }[];
}

/** Returns the name, UID and restart count of each pod. */
export async function podSummaries(selector: string): Promise<string[]> {
  const { items } = fromJson<PodList>(await kubectl('get', 'pods', '--selector', selector, '--output', 'json'));
  return items
    .map(({ metadata, status: { containerStatuses = [] } }) => {
      const restarts = containerStatuses.reduce((sum, { restartCount }) => sum + restartCount, 0);
      return `${metadata.name} ${metadata.uid} restarts ${restarts}`;
    })
    .sort();
}
