import { expect, test } from 'vitest';
import { commands, type UnmetRequirement } from '../cluster/node-needs/unmet-requirement.ts';
import type { PreparedNode } from './prepare-nodes.ts';
import { upgradeRuntimes } from './upgrade-runtimes.ts';

const oldContainerd: UnmetRequirement = {
  what: 'its containerd is 1.7.24, want 2 or newer',
  cure: { by: 'commands on a drained node', commands: ['upgrade'] },
};
const criDisabled: UnmetRequirement = { what: 'containerd runs without its CRI plugin', cure: commands('enable CRI') };
const outdatedNode = (node: string): PreparedNode => ({ node, ran: [], state: 'lacking', lacks: [oldContainerd] });

interface Scenario {
  answer?: 'yes' | 'no';
  /** Node whose package manager fails. */
  failingNode?: string;
}

async function runScenario({ answer = 'yes', failingNode }: Scenario) {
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
        if (node === failingNode) return 'exit code 100: no network';
        // Docker's package comes with the CRI plugin switched off.
        lacks.set(node, command === 'upgrade' ? [criDisabled] : []);
      },
      confirm: async (question) => (questions.push(question), answer === 'yes'),
      print: () => undefined,
      pauseNode: recordAction('paused'),
      resumeNode: recordAction('resumed'),
      whyNotDrain: async () => undefined,
      evict: async () => [],
      observe: async () => ({ ready: 'true', runtime: 'containerd://2.1.5', pods: [] }),
      uncordon: recordAction('uncordoned'),
      isDrained: async () => false,
      drainSeconds: 0,
      pauseMilliseconds: 0,
    },
  );
  return { actions, questions, states: result.map(({ node, state }) => `${node} ${state}`) };
}

const upgradeActions = (node: string) =>
  ['paused', 'upgrade', 'enable CRI', 'docker start kubelet', 'uncordoned', 'resumed'].map((one) => `${node} ${one}`);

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

test('after the first failure, the remaining nodes are left untouched', async () => {
  const { actions, states } = await runScenario({ failingNode: 'w-1' });
  expect(actions).toEqual(['w-1 paused', 'w-1 upgrade']);
  expect(states).toEqual(['w-1 unknown', 'w-0 ready', 'w-2 lacking']);
});
