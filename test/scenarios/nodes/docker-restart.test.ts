import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { containerOn } from '../support/containers.ts';
import { workerNames } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster, untilReady } from '../support/cluster-setup.ts';
import { printMeasurement, kubectl, lab, reconcile, run, formatSeconds, until } from '../support/harness.ts';

const node = workerNames[0] ?? '';
const pod = 'survivor';

interface PodObject {
  status: { containerStatuses?: { containerID?: string; restartCount: number; state: { running?: object } }[] };
}

describe('Docker is restarted on a node', () => {
  beforeAll(async () => {
    await ensureCluster();
    await removePod();
    await run('kubectl', 'run', pod, '--image=cke.lab/echo:1', `--overrides=${JSON.stringify(overrides)}`);
    await kubectl('wait', `pod/${pod}`, '--for=condition=Ready', '--timeout=60s');
  });
  afterAll(async () => {
    await lab.node(node).startService('dockerd');
    await lab.startWorkers();
    await removePod();
  });

  test('a pod keeps running and all our containers restart automatically, even with no Temporal worker running', async () => {
    const before = await podContainer();
    const processBefore = await pidAndStartTimeOf(before.id);
    await lab.endWorkers();
    const startedAt = performance.now();
    await lab.node(node).stopService('dockerd');
    await until('a stopped Docker', dockerIsDown, { seconds: 30 });
    expect(await pidAndStartTimeOf(before.id), 'the pod’s process while Docker is down').toBe(processBefore);
    await lab.node(node).startService('dockerd');
    for (const name of ['rivers', 'kubelet', 'kube-proxy'])
      await until(`${name} after the restart`, () => isRunning(name), { seconds: 60 });
    printMeasurement(
      'from Docker’s restart until the components run, without a Temporal worker',
      formatSeconds(performance.now() - startedAt),
    );
    await untilReady(node, 'True');
    expect(await podContainer()).toEqual(before);
    expect(await pidAndStartTimeOf(before.id)).toBe(processBefore);
  });

  test('the Temporal worker finds nothing to do afterwards', async () => {
    await lab.startWorkers();
    expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [], failed: [] });
    expect((await podContainer()).restarts).toBe(0);
  });
});

const overrides = { spec: { nodeName: node, terminationGracePeriodSeconds: 0 } };

const removePod = () => kubectl('delete', 'pod', pod, '--ignore-not-found', '--force', '--grace-period=0');

async function podContainer(): Promise<{ id: string; restarts: number }> {
  const { status } = fromJson<PodObject>(await kubectl('get', 'pod', pod, '--output', 'json'));
  const [first] = status.containerStatuses ?? [];
  if (first?.containerID === undefined || first.state.running === undefined) throw new Error('the pod does not run');
  return { id: first.containerID.replace('containerd://', ''), restarts: first.restartCount };
}

/** The PID and start time of the pod's process, according to the node's kernel. */
async function pidAndStartTimeOf(id: string): Promise<string> {
  const tasks = await lab.node(node).exec(['ctr', '--namespace', 'k8s.io', 'tasks', 'list']);
  const pid = tasks
    .split('\n')
    .find((line) => line.startsWith(id))
    ?.split(/\s+/)[1];
  if (pid === undefined) throw new Error('containerd has no task of the pod');
  return `${pid} ${await lab.node(node).exec(['stat', '--format=%Y', `/proc/${pid}`])}`;
}

async function dockerIsDown(): Promise<true | undefined> {
  return (await lab.node(node).tryExec(['docker', 'version'])).code !== 0 || undefined;
}

async function isRunning(name: string): Promise<true | undefined> {
  return (await containerOn(lab.node(node), name))?.running === true || undefined;
}
