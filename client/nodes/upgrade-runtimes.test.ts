import { expect, test } from 'vitest';
import { commands, type UnmetRequirement } from '../../cluster/nodes/needs/unmet-requirement.ts';
import type { PreparedNode } from './prepare-nodes.ts';
import { upgradeRuntimes } from './upgrade-runtimes.ts';

const oldContainerd: UnmetRequirement = {
  what: 'its containerd is 1.7.24, want 2 or newer',
  cure: { by: 'commands on a drained node', commands: ['dry run', 'upgrade'], harmless: 1 },
};
const criDisabled: UnmetRequirement = { what: 'containerd runs without its CRI plugin', cure: commands('enable CRI') };
const outdatedNode = (node: string): PreparedNode => ({ node, ran: [], state: 'lacking', lacks: [oldContainerd] });

interface Scenario {
  answer?: 'yes' | 'no';
  /** The command that fails on w-1. */
  failing?: string;
}

async function runScenario({ answer = 'yes', failing }: Scenario) {
  const actions: string[] = [];
  const questions: string[] = [];
  const lacks = new Map([
    ['w-1', [oldContainerd]],
    ['w-2', [oldContainerd]],
  ]);
  const recordAction = (what: string) => async (node: string) => void actions.push(`${node} ${what}`);
  const result = await upgradeRuntimes(
    [outdatedNode('w-1'), { node: 'w-0', ran: [], state: 'ready' }, outdatedNode('w-2')],
    {
      check: async (node) => {
        const left = lacks.get(node) ?? [];
        return left.length === 0 ? { state: 'ready' } : { state: 'lacking', lacks: left };
      },
      run: async (node, command) => {
        actions.push(`${node} ${command}`);
        // Docker's package comes with the CRI plugin switched off.
        if (command !== 'dry run') lacks.set(node, command === 'upgrade' ? [criDisabled] : []);
        // A failed upgrade may leave a runtime that looks new.
        return node === 'w-1' && command === failing ? 'exit code 100' : undefined;
      },
      confirm: async (question) => (questions.push(question), answer === 'yes'),
      print: () => undefined,
      pauseNode: recordAction('paused'),
      resumeNode: recordAction('resumed'),
      whyNotDrain: async () => undefined,
      evict: async () => [],
      observe: async () => ({ ready: 'true', runtime: 'containerd://2.1.5', pods: [] }),
      uncordon: recordAction('uncordoned'),
      isDrained: async (node) => actions.push(`${node} still drained?`) < 9,
      drainSeconds: 0,
      pauseMilliseconds: 0,
    },
  );
  return { actions, questions, states: result.map(({ node, state }) => `${node} ${state}`) };
}

const upgradeActions = (node: string) =>
  ['dry run', 'paused', 'dry run', 'upgrade', 'enable CRI', 'docker start kubelet', 'uncordoned', 'resumed'].map(
    (one) => `${node} ${one}`,
  );

test('after one confirmation, nodes are upgraded one at a time, and CRI is re-enabled before each node is uncordoned', async () => {
  const { actions, questions, states } = await runScenario({});
  expect(actions).toEqual([...upgradeActions('w-1'), ...upgradeActions('w-2')]);
  expect(questions).toEqual([
    'Change the container runtime of w-1, w-2? The nodes are drained and changed one at a time.',
  ]);
  expect(states).toEqual(['w-1 ready', 'w-0 ready', 'w-2 ready']);
});

test('no node is drained without confirmation', async () => {
  expect(await runScenario({ answer: 'no' })).toMatchObject({
    actions: [],
    states: ['w-1 lacking', 'w-0 ready', 'w-2 lacking'],
  });
});

test.each([
  ['dry run', ['w-1 dry run']],
  ['upgrade', ['w-1 dry run', 'w-1 paused', 'w-1 dry run', 'w-1 upgrade']],
])('nothing follows a failed %s, on this node or the next', async (failing, actions) => {
  expect(await runScenario({ failing })).toMatchObject({
    actions,
    states: ['w-1 unknown', 'w-0 ready', 'w-2 lacking'],
  });
});

test('a node without a kubelet is resumed, and the next node waits until reconcile has uncordoned it', async () => {
  const { actions, states } = await runScenario({ failing: 'docker start kubelet' });
  expect(actions.slice(6, 10)).toEqual(['w-1 resumed', 'w-1 still drained?', 'w-1 still drained?', 'w-2 dry run']);
  expect(states).toEqual(['w-1 ready', 'w-0 ready', 'w-2 ready']);
});
