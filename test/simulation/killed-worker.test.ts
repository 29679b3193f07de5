import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Reboot, Repair } from '../../cluster/declaration/maintenance.ts';
import { CkeError } from '../../cluster/errors.ts';
import { createKillableWorker } from './killable-worker.ts';
import { createMachines, machineActivities } from './machines.ts';
import { createSpecCache } from './spec-cache.ts';
import { convergedWorld } from './model/create-world.ts';
import { hostOf, violate } from './model/world.ts';
import { createSimulation, finish, settle, startOperation, tick } from './simulation.ts';

/** The commands configured in the declaration run against the model instead of as real processes. */
const commands = vi.hoisted(() => ({ run: async (_argv: string[]) => '' }));
vi.mock('../../activities/command.ts', () => ({
  runCommand: (argv: string[]) => commands.run(argv),
  demandProgram: async () => undefined,
}));

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }));
afterEach(() => void vi.useRealTimers());

const limits = { eviction_timeout_seconds: 60, evict_retries: 0, evict_interval: 0 };
const manner = { command_timeout_seconds: 30, command_retries: 0, command_interval: 0 };
const byCommand: Reboot = {
  ...limits,
  ...manner,
  max_concurrent_reboots: 1,
  reboot_command: ['power-cycle'],
  boot_check_command: [],
};
const repair: Repair = {
  ...limits,
  max_concurrent_repairs: 1,
  repair_procedures: [
    {
      machine_types: ['a'],
      repair_operations: [
        {
          operation: 'reset',
          health_check_command: ['is-healthy'],
          command_timeout_seconds: 30,
          repair_steps: [{ ...manner, repair_command: ['power-cycle'], need_drain: true, watch_seconds: 120 }],
          success_command: ['close-ticket'],
          success_command_timeout: 30,
        },
      ],
    },
  ],
};

const at = new Date(0).toISOString();
const shape = { controlPlanes: 3, workers: 2, spares: 0, spareMasters: 0 };
const memory = createSpecCache();

interface Story {
  /** The node to reboot or repair. */
  node: string;
  wanted: 'reboot' | 'repair';
  /** Whether a person had cordoned the node before. */
  cordoned?: true;
  reboot?: Reboot;
  /** How often the power-cycle command fails before it succeeds. */
  failures?: number;
  /** The simulated time, in seconds, until which volumes stay attached to the node. The clock starts at 1000 s. */
  volumesUntil?: number;
  /** Seconds from the reboot command until the machine goes down. */
  goesDownAfter?: number;
}

/** Runs until no reboot, repair or drain is pending. `fatal` is the number of the call after which the Temporal worker is killed. */
async function played(story: Story, fatal = Infinity) {
  const { node, wanted, cordoned, reboot, failures = 0, volumesUntil = 0, goesDownAfter = 15 } = story;
  const world = convergedWorld({ shape, seed: 1, memory });
  world.faults = 'off';
  world.declarations = [{ ...memory.declare(shape), repair, ...(reboot && { reboot }) }];
  const host = hostOf(world, node);
  const { address } = host;
  const asked = { by: 'alice', at };
  const order = { ...asked, address, machineType: 'a', operation: 'reset', source: 'person' as const, step: 0 };
  const wish = wanted === 'reboot' ? { reboots: { [node]: asked } } : { repairs: { [address]: order } };
  world.records = { ...world.records, ...wish };

  if (cordoned) Object.assign(world.kubernetes.nodes.get(node) ?? {}, { schedulable: 'no' });

  const simulation = createSimulation({ world, memory });
  const life = createKillableWorker(fatal, (seconds) => simulation.calls.sleep(seconds));
  const machines = createMachines(world, { goesDownAfter });
  const postponed = () => (world.records.reboots?.[node] ?? world.records.repairs?.[address])?.postponed;
  let failed = 0;
  const programs: Record<string, () => string> = {
    'is-healthy': () => String(machines.told.length > 0 && host.power === 'on'),
    'close-ticket': () => '',
    'power-cycle': () => {
      if (Date.parse(postponed()?.until ?? at) > Date.now()) violate(world, 'postponed', 'it is tried again too soon');
      failed += 1;
      if (failed <= failures) throw new CkeError({ code: 'NotHealthy', message: 'no power', remedy: 'retry' });
      machines.tell(node);
      return '';
    },
  };
  commands.run = life.mortal({ run: async ([program = '']: string[]) => programs[program]?.() ?? '' }).run;
  simulation.more = {
    activities: (run) => machineActivities({ simulation, run, life, machines }),
    check: () => {
      vi.setSystemTime(world.now * 1000);
      machines.goOn();
      if ((postponed()?.times ?? 0) > 1) violate(world, 'postponed', 'one postponement is counted twice');
      const live = world.kubernetes.nodes.get(node);
      if (live) live.volumesInUse = world.now < volumesUntil ? 1 : 0;
    },
  };
  const isOver = () => {
    const { reboots = {}, repairs = {}, drains = {} } = world.records;
    const open = Object.values(repairs).filter(({ over }) => over === undefined);
    return Object.keys(reboots).length + open.length + Object.keys(drains).length === 0;
  };
  while (!isOver() && world.now < 10_000 && world.violations.length === 0) {
    if (simulation.run === undefined) {
      tick(simulation, 60);
      startOperation(simulation);
      await settle(simulation);
    }
    const [call] = simulation.calls.pending;
    if (call) finish(world, call, 'done');
    else tick(simulation);
    await settle(simulation);
  }
  const { nodes } = world.kubernetes;
  const end = {
    told: machines.told,
    cordoned: [...nodes.values()].filter(({ schedulable }) => schedulable === 'no').map(({ name }) => name),
    repairs: Object.values(world.records.repairs ?? {}).map(({ over }) => over?.result),
    violations: world.violations,
    isOver: isOver(),
  };
  return { calls: life.calls, trace: world.trace, end };
}

test.each<[what: string, story: Story]>([
  ['the reboot of a worker node', { node: 'worker-1', wanted: 'reboot' }],
  ['the reboot of a node that a person had cordoned', { node: 'worker-1', wanted: 'reboot', cordoned: true }],
  ['the reboot of a control plane', { node: 'cp-1', wanted: 'reboot' }],
  ['a reboot by a slow power controller', { node: 'worker-1', wanted: 'reboot', reboot: byCommand, goesDownAfter: 60 }],
  ['a reboot whose command fails at first', { node: 'worker-1', wanted: 'reboot', reboot: byCommand, failures: 1 }],
  [
    'a reboot whose first drain is abandoned',
    { node: 'worker-1', wanted: 'reboot', reboot: byCommand, volumesUntil: 1300 },
  ],
  ['the repair of a worker node', { node: 'worker-1', wanted: 'repair' }],
  ['the repair of a control plane', { node: 'cp-1', wanted: 'repair' }],
  ['a repair whose first drain is abandoned', { node: 'worker-1', wanted: 'repair', volumesUntil: 1300 }],
])(
  '%s: no matter when the Temporal worker is killed, the machine reboots once and ends up cordoned only if it was before',
  async (_what, story) => {
    const { calls, end } = await played(story);
    const repairs = story.wanted === 'repair' ? ['succeeded'] : [];
    expect(end).toEqual({
      told: [story.node],
      cordoned: story.cordoned ? [story.node] : [],
      repairs,
      violations: [],
      isOver: true,
    });
    for (const [index, call] of calls.entries()) {
      const killed = await played(story, index + 1);
      expect.soft(killed.end, `killed after call ${index + 1}, ${call}\n${killed.trace.join('\n')}`).toEqual(end);
    }
  },
);
