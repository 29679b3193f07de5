import { expect, test } from 'vitest';
import { advice, commands, type UnmetRequirement } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { prerequisitesText, prepareNodes, type PrerequisiteCheck, type PrepareDeps } from './prepare-nodes.ts';

const noDocker: UnmetRequirement = {
  what: 'Docker is not installed',
  cure: commands('apt-get update', 'apt-get install docker.io'),
};
const noPlugin: UnmetRequirement = {
  what: 'containerd runs without its CRI plugin',
  cure: commands('sed …', 'restart'),
};
const lowMemory: UnmetRequirement = { what: 'it has 1024 MiB of memory', cure: advice('give it 1536 MiB') };

interface Scenario {
  /** For each node, the missing prerequisites that successive inspections find. The last result repeats. */
  inspections: Record<string, UnmetRequirement[][]>;
  /** The user’s answers to successive prompts. */
  answers?: ('yes' | 'no')[];
  failingCommand?: string;
}

async function runScenario({ inspections, answers = ['yes', 'yes', 'yes'], failingCommand }: Scenario) {
  const ran: string[] = [];
  const output: string[] = [];
  const questions: string[] = [];
  const deps: PrepareDeps = {
    check: async (node) => {
      const remaining = inspections[node] ?? [];
      const lacks = (remaining.length > 1 ? remaining.shift() : remaining[0]) ?? [];
      return lacks.length === 0 ? { state: 'ready' } : { state: 'lacking', lacks };
    },
    run: async (node, command) => {
      ran.push(`${node} ${command}`);
      return command === failingCommand ? 'exit code 100: no network' : undefined;
    },
    confirm: async (question) => (questions.push(question), answers.shift() === 'yes'),
    print: (text) => void output.push(text),
  };
  const nodes = await prepareNodes(Object.keys(inspections), deps);
  return { ran, printed: output.join('\n'), questions, states: nodes.map(({ state }) => state) };
}

test('there is no prompt when the nodes have all their prerequisites', async () => {
  expect(await runScenario({ inspections: { a: [[]], b: [[]] } })).toEqual({
    ran: [],
    printed: 'a, b: has all it needs',
    questions: [],
    states: ['ready', 'ready'],
  });
});

test('no command is run without confirmation', async () => {
  const { ran, states } = await runScenario({ inspections: { a: [[noDocker]] }, answers: ['no'] });
  expect({ ran, states }).toEqual({ ran: [], states: ['lacking'] });
});

test('a problem that appears after an installation is fixed after a second prompt, and commands are printed as they run', async () => {
  const { ran, printed, questions, states } = await runScenario({
    inspections: { a: [[noDocker], [noPlugin], []], b: [[]] },
  });
  expect(ran).toEqual(['a apt-get update', 'a apt-get install docker.io', 'a sed …', 'a restart']);
  expect(questions).toEqual(['Run these as root on a?', 'Run these as root on a?']);
  expect(printed).toContain('a # apt-get install docker.io');
  expect(states).toEqual(['ready', 'ready']);
});

test('a failed command is not retried and the rest of its fix is skipped, but the other fixes still run', async () => {
  const { ran, printed, states } = await runScenario({
    inspections: { a: [[noDocker, noPlugin], [noDocker]] },
    failingCommand: 'apt-get update',
  });
  expect(ran).toEqual(['a apt-get update', 'a sed …', 'a restart']);
  expect(printed).toContain('a: the command failed: exit code 100: no network');
  expect(states).toEqual(['lacking']);
});

test('a problem that only a person can fix is listed, and no command is run', async () => {
  const { ran, questions, printed } = await runScenario({ inspections: { a: [[lowMemory]] } });
  expect({ ran, questions }).toEqual({ ran: [], questions: [] });
  expect(printed).toContain('give it 1536 MiB');
});

test('nodes with the same problems are listed together', () => {
  const lacking: PrerequisiteCheck = { state: 'lacking', lacks: [noDocker, lowMemory] };
  expect(
    prerequisitesText([
      { node: 'a', ...lacking },
      { node: 'b', state: 'ready' },
      { node: 'c', ...lacking },
    ]),
  ).toBe(
    `a, c: 2 problems
  Docker is not installed
      # apt-get update
      # apt-get install docker.io
  it has 1024 MiB of memory
      give it 1536 MiB
b: has all it needs`,
  );
});

test('a failed upgrade of a new node’s runtime is a failure, however good the node looks afterwards', async () => {
  const old: UnmetRequirement = {
    what: 'old',
    cure: { by: 'commands', commands: ['dry run', 'upgrade'], harmless: 1 },
  };
  const result = await runScenario({ inspections: { a: [[old, noPlugin], []] }, failingCommand: 'upgrade' });
  expect(result).toMatchObject({ states: ['unknown'], ran: ['a dry run', 'a upgrade'] });
});
