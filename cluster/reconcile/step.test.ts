import { describe, expect, test } from 'vitest';
import type { StepActivities } from './step-activities.ts';
import { type Step, unitsOf } from './step.ts';

const mandate = { cluster: 'demo', revision: 3, epoch: 7 };

interface Recorder {
  calls: string[];
  inputs: Record<string, unknown>[];
  activities: StepActivities;
}

/** Fake activities that record their calls. The call that matches `failingCall` throws. */
function recorder(failingCall?: string): Recorder {
  const calls: string[] = [];
  const inputs: Record<string, unknown>[] = [];
  const activity = (name: string) => async (input: Record<string, unknown>) => {
    const call = [name, input['node'], input['component']].filter((part) => typeof part === 'string').join(' ');
    calls.push(call);
    inputs.push(input);
    await Promise.resolve();
    if (call === failingCall) throw new Error(`${name} failed`);
  };
  const activities = new Proxy({}, { get: (_target, name: string) => activity(name) }) as StepActivities;
  return { calls, inputs, activities };
}

async function callsOf(step: Step): Promise<string[]> {
  const { calls, activities } = recorder();
  for (const unit of unitsOf(step, mandate)) await unit.run(activities);
  return calls;
}

test.each<[question: string, step: Step, calls: string[]]>([
  [
    'a new node is checked for unmet requirements before anything is installed on it',
    { kind: 'prepare-nodes', targets: [{ node: 'cp-1', because: 'new' }], disruption: 'none' },
    ['checkNode cp-1', 'enrolNode cp-1', 'pullImages cp-1', 'createFileContainer cp-1'],
  ],
  [
    'a component’s files are installed before its container is replaced',
    {
      kind: 'run-component',
      component: 'kubelet',
      targets: [{ node: 'worker-1', because: 'args', containerId: 'c1' }],
      disruption: 'restart',
    },
    ['installFiles worker-1 kubelet', 'replaceContainer worker-1 kubelet', 'awaitHealthy worker-1 kubelet'],
  ],
  [
    'a stopped component is started, not recreated',
    {
      kind: 'start-component',
      component: 'rivers',
      targets: [{ node: 'cp-1', because: 'it has stopped', containerId: 'c1' }],
      disruption: 'none',
    },
    ['startContainer cp-1 rivers', 'awaitHealthy cp-1 rivers'],
  ],
  [
    'restarting an etcd member moves leadership away first, and then waits for the member to be in sync',
    {
      kind: 'restart-etcd-member',
      target: { node: 'cp-2', because: 'args', containerId: 'c1' },
      disruption: 'restart',
    },
    ['installFiles cp-2 etcd', 'moveLeaderAway cp-2', 'restartMember cp-2', 'awaitMemberSynced cp-2'],
  ],
  [
    'etcd authentication is enabled',
    { kind: 'enable-etcd-authentication', because: 'it is off', disruption: 'none' },
    ['enableEtcdAuthentication'],
  ],
  [
    'the labels of two nodes are updated with one call per node',
    {
      kind: 'update-node-attributes',
      targets: [
        { node: 'cp-1', because: 'label' },
        { node: 'worker-1', because: 'label' },
      ],
      disruption: 'none',
    },
    ['updateNodeAttributes cp-1', 'updateNodeAttributes worker-1'],
  ],
])('%s', async (_title, step, calls) => {
  expect(await callsOf(step)).toEqual(calls);
});

describe('the first start of etcd', () => {
  const step: Step = {
    kind: 'bootstrap-etcd',
    targets: ['cp-1', 'cp-2', 'cp-3'].map((node) => ({ node, because: 'new' })),
    disruption: 'none',
  };

  test('the bootstrap is recorded before any member starts, and each data directory exists before its member starts (W-04)', async () => {
    const calls = await callsOf(step);
    expect(calls[0]).toBe('recordBootstrap');
    expect(calls.at(-1)).toBe('concludeBootstrap');
    for (const node of ['cp-1', 'cp-2', 'cp-3'])
      expect(calls.filter((call) => call.includes(node))).toEqual([
        `createDataDirectory ${node} etcd`,
        `installFiles ${node} etcd`,
        `replaceContainer ${node} etcd`,
      ]);
  });

  test('if one node fails, the other nodes finish, and the first start is not recorded as complete', async () => {
    const { calls, activities } = recorder('createDataDirectory cp-1 etcd');
    const [unit] = unitsOf(step, mandate);
    await expect(unit?.run(activities)).rejects.toThrow('createDataDirectory failed');
    expect(calls).toContain('replaceContainer cp-3 etcd');
    expect(calls).not.toContain('concludeBootstrap');
    expect(calls).not.toContain('replaceContainer cp-1 etcd');
  });
});

test('a restore stops the whole old cluster, then restores every data directory, and only then starts the members', async () => {
  const step: Step = {
    kind: 'bootstrap-etcd',
    restore: 'bastion:/a.db',
    targets: ['cp-1', 'cp-2'].map((node) => ({ node, because: 'lost' })),
    disruption: 'outage',
  };
  const calls = await callsOf(step);
  expect(calls.map((call) => call.split(' ')[0])).toEqual([
    'stopForRestore',
    'stopForRestore',
    'restoreDirectory',
    'restoreDirectory',
    'installFiles',
    'installFiles',
    'replaceContainer',
    'replaceContainer',
    'concludeBootstrap',
  ]);
});

describe('the input of every activity call', () => {
  const step: Step = {
    kind: 'run-component',
    component: 'kube-proxy',
    targets: [
      { node: 'cp-1', because: 'args', containerId: 'c1' },
      { node: 'cp-2', because: 'it is not there' },
    ],
    disruption: 'none',
  };

  test('includes the declaration’s revision and the fencing epoch (E-02)', async () => {
    const { inputs, activities } = recorder();
    for (const unit of unitsOf(step, mandate)) await unit.run(activities);
    for (const input of inputs) expect(input).toMatchObject(mandate);
  });

  test('includes the observed container id when the call replaces an existing container', async () => {
    const { calls, inputs, activities } = recorder();
    for (const unit of unitsOf(step, mandate)) await unit.run(activities);
    const replacements = inputs.filter((_input, index) => calls[index]?.startsWith('replaceContainer'));
    expect(replacements.map((input) => input['containerId'])).toEqual(['c1', undefined]);
  });

  test('names one node: each node gets its own unit, titled with the reason, and a failed unit does not stop the others', async () => {
    const units = unitsOf(step, mandate);
    expect(units.map(({ title }) => title)).toEqual([
      'run kube-proxy on cp-1: args',
      'run kube-proxy on cp-2: it is not there',
    ]);
    const { calls, activities } = recorder('installFiles cp-1 kube-proxy');
    const results = await Promise.allSettled(units.map((unit) => unit.run(activities)));
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
    expect(calls).toContain('awaitHealthy cp-2 kube-proxy');
    expect(calls).not.toContain('replaceContainer cp-1 kube-proxy');
  });
});
