import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RebootView } from '../../../cluster/maintenance/reboot.ts';
import { withWorkerKillAtEachBoundary } from '../support/worker-kills.ts';
import { declaredNames, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, printMeasurement, kubectl, lab, formatSeconds, until } from '../support/harness.ts';

const extraWorkers = ['worker-3', 'worker-4', 'worker-5'];
const names = [...declaredNames, ...extraWorkers];

const replicas = 6;
const template = (app: string) => `
  selector: {matchLabels: {app: ${app}}}
  template: {metadata: {labels: {app: ${app}}}, spec: {terminationGracePeriodSeconds: 1, containers: [{name: a, image: 'cke.lab/echo:1'}]}}`;

/** A Deployment whose budget allows one unavailable pod, a StatefulSet, a DaemonSet, and a Job that fails if its pod is interrupted. */
const manifests = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: ${replicas}${template('web')}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 2
  serviceName: db${template('db')}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  updateStrategy: {type: RollingUpdate}${template('agent')}
---
apiVersion: batch/v1
kind: Job
metadata: {name: sum}
spec:
  backoffLimit: 0
  template: {spec: {restartPolicy: Never, containers: [{name: a, image: 'cke.lab/busybox:1', command: [sleep, '60']}]}}
`;
const workloads = ['deployment/web', 'pdb/web', 'statefulset/db', 'daemonset/agent', 'job/sum'];

/** Machines that `keepPowered` leaves switched off. */
const keptOff = new Set<string>();
const powerOnAbort = new AbortController();
/** Machines that have been powered on again, in the order of their starts. */
const poweredOnOrder: string[] = [];
/** Machines that were off at the same time as a control plane. */
const offWithControlPlane = new Set<string>();

/** Simulates firmware: a machine that has shut down to reboot is powered on again a few seconds later. */
async function keepPowered(): Promise<void> {
  while (!powerOnAbort.signal.aborted) {
    for (const name of names.filter((one) => !keptOff.has(one))) {
      if ((await lab.node(name).state()) !== 'off') continue;
      if (name.startsWith('cp-')) for (const other of await othersOff(name)) offWithControlPlane.add(other);
      await sleep(3_000);
      poweredOnOrder.push(name);
      await lab.node(name).powerOn();
    }
    await sleep(500);
  }
}

async function othersOff(name: string): Promise<string[]> {
  const states = await Promise.all(names.map(async (one) => [one, await lab.node(one).state()] as const));
  return states.flatMap(([one, state]) => (state === 'off' && one !== name ? [one] : []));
}

let powerOnLoop: Promise<void>;

beforeAll(async () => {
  await ensureCluster();
  for (const name of extraWorkers) await lab.addNode(name);
  expect(await apply(writeDeclaration(undefined, names))).toMatchObject({ outcome: 'converged' });
  powerOnLoop = keepPowered();
});
afterAll(async () => {
  powerOnAbort.abort();
  await powerOnLoop;
  await kubectl('delete', ...workloads, '--ignore-not-found');
  await ensureCluster();
  for (const name of extraWorkers) await lab.removeNode(name);
});

const bootId = (name: string) => lab.node(name).exec(['cat', '/proc/sys/kernel/random/boot_id']);
const bootIds = async () =>
  Object.fromEntries(await Promise.all(names.map(async (name) => [name, await bootId(name)] as const)));

const reboots = async () =>
  fromJson<RebootView[]>((await cke('reboot', 'list', '--cluster', cluster, '--output', 'json')).stdout);

/** The available replicas of deployment/web, from the first API server that answers. Undefined if none answers. */
async function availablePods(): Promise<number | undefined> {
  const path = '--output=jsonpath={.status.availableReplicas}';
  for (const name of ['cp-1', 'cp-2', 'cp-3']) {
    const server = `--server=https://${lab.node(name).address}:6443`;
    const { code, stdout } = await lab.run('kubectl', ['get', 'deployment/web', path, server, '--request-timeout=2s']);
    if (code === 0) return Number(stdout);
  }
  return undefined;
}

async function untilAllUncordoned(): Promise<void> {
  const cordoned = async () => kubectl('get', 'nodes', '--field-selector=spec.unschedulable=true', '--output=name');
  await until('every node to be uncordoned', async () => (await cordoned()) === '' || undefined, { seconds: 300 });
}

/** Changes a DaemonSet's pod template and sets the OnDelete strategy, so each pod is updated only when it is deleted. */
const onDeletePatch = {
  spec: { updateStrategy: { type: 'OnDelete' }, template: { metadata: { labels: { release: 'b' } } } },
};

test('eight nodes reboot, control planes last and one by one; no disruption budget is violated, and a Job completes', async () => {
  poweredOnOrder.length = 0;
  const { code, stderr: applyErrors } = await lab.run('kubectl', ['apply', '--filename=-'], manifests);
  expect(code, applyErrors).toBe(0);
  for (const set of ['deployment/web', 'statefulset/db', 'daemonset/agent'])
    await kubectl('rollout', 'status', set, '--timeout=120s');
  await kubectl('patch', 'daemonset/agent', '--patch', JSON.stringify(onDeletePatch));
  const before = await bootIds();
  const available: (number | undefined)[] = [];
  const sampling = new AbortController();
  const samplingLoop = (async () => {
    for (; !sampling.signal.aborted; await sleep(500)) available.push(await availablePods());
  })();
  const begun = performance.now();
  const result = await cke('reboot', '--all', '--wait', '--cluster', cluster);
  printMeasurement('eight nodes rebooted', formatSeconds(performance.now() - begun));
  sampling.abort();
  await samplingLoop;
  expect(result.code, result.stderr).toBe(0);
  const after = await bootIds();
  expect(names.filter((name) => after[name] === before[name])).toEqual([]);
  expect(poweredOnOrder.slice(0, 5).toSorted(), 'started first').toEqual(['worker-1', 'worker-2', ...extraWorkers]);
  expect(poweredOnOrder.slice(5).toSorted(), 'started last').toEqual(['cp-1', 'cp-2', 'cp-3']);
  expect([...offWithControlPlane], 'machines that were off at the same time as a control plane').toEqual([]);
  const updated = async () => (await kubectl('get', 'pods', '-l', 'release=b', '--output=name')).trim().split('\n');
  // The node that rebooted last may still be replacing its pod.
  await until('updated pods', async () => (await updated()).length === names.length || undefined, { seconds: 120 });
  const answers = available.filter((count) => count !== undefined);
  printMeasurement('queries for available pods (sent, answered)', `${available.length}, ${answers.length}`);
  expect(answers.length).toBeGreaterThan(available.length * 0.9);
  expect(Math.min(...answers)).toBeGreaterThanOrEqual(replicas - 1);
  expect(await kubectl('get', 'job/sum', '--output=jsonpath={.status.succeeded}')).toBe('1');
  await untilAllUncordoned();
});

test('the Temporal worker dies before and after each activity of a reboot: the machine reboots once and is uncordoned', async () => {
  poweredOnOrder.length = 0;
  const deaths = await withWorkerKillAtEachBoundary(async () => {
    const { code, stderr } = await cke('reboot', 'worker-2', '--wait', '--cluster', cluster);
    expect(code, stderr).toBe(0);
    await untilAllUncordoned();
  });
  printMeasurement('deaths of the Temporal worker during a reboot', deaths.length);
  const rebootActivities = ['askForReboot', 'evictPods', 'rebootMachine', 'checkBoot', 'uncordonNode'];
  expect(deaths).toEqual(
    expect.arrayContaining(rebootActivities.flatMap((name) => [`before ${name}`, `after ${name}`])),
  );
  expect(poweredOnOrder).toEqual(['worker-2']);
}, 1_800_000);

test('a machine that does not come back delays other reboots only until its timeout, and status reports it as absent', async () => {
  const file = writeDeclaration(
    (document) => document.setIn(['constraints'], { wait_seconds_to_repair_rebooting: 30 }),
    names,
  );
  expect(await apply(file)).toMatchObject({ outcome: 'converged' });
  keptOff.add('worker-1');
  await cke('reboot', 'worker-1', 'worker-2', '--cluster', cluster);
  await until(
    'worker-2 to finish rebooting',
    async () => (await reboots()).every(({ node }) => node !== 'worker-2') || undefined,
    {
      seconds: 300,
      everyMilliseconds: 2000,
    },
  );
  expect(await reboots()).toMatchObject([{ node: 'worker-1', stage: 'absent' }]);
  const status = async () => (await cke('status', '--cluster', cluster)).stdout;
  await until('worker-1 in status', async () => (await status()).includes('worker-1: absent') || undefined, {
    seconds: 120,
  });
  keptOff.clear();
  await until('worker-1 to come back', async () => (await reboots()).length === 0 || undefined, {
    seconds: 300,
    everyMilliseconds: 2000,
  });
});

test('after a power loss, boot taints are on the node before its kubelet is Ready again', async () => {
  const taint = { key: 'cke.lab/booting', value: 'true', effect: 'NoSchedule' };
  const file = writeDeclaration((document) => document.setIn(['options', 'kubelet', 'boot_taints'], [taint]), names);
  expect(await apply(file)).toMatchObject({ outcome: 'converged' });
  const path = '--output=jsonpath={.status.conditions[?(@.type=="Ready")].status} {.spec.taints[*].key}';
  const readyAndTaints = async () => (await kubectl('get', 'node', 'worker-2', path)).split(' ');
  expect(await readyAndTaints(), 'replacing the kubelet without a reboot adds no boot taint').not.toContain(taint.key);
  keptOff.add('worker-2');
  await lab.node('worker-2').powerOff();
  await until('worker-2 to become not Ready', async () => (await readyAndTaints())[0] !== 'True' || undefined, {
    seconds: 120,
  });
  keptOff.delete('worker-2');
  const whenFirstReady = await until(
    'worker-2 to become Ready',
    async () => {
      const now = await readyAndTaints();
      return now[0] === 'True' ? now : undefined;
    },
    { seconds: 300, everyMilliseconds: 200 },
  );
  expect(whenFirstReady).toContain(taint.key);
  await kubectl('taint', 'node', 'worker-2', `${taint.key}-`);
});
