import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Reboot, Repair } from '../../cluster/declaration/maintenance.ts';
import { CkeError } from '../../cluster/errors.ts';
import { createKillableWorker } from './killable-worker.ts';
import { createMachines, machineActivities } from './machines.ts';
import { convergedWorld } from './model/create-world.ts';
import { hostOf, recordViolation } from './model/world.ts';
import { startOperation } from './operation.ts';
import { createSimulation, finishCall, settle, tick } from './simulation.ts';
import { createSpecCache } from './spec-cache.ts';

/** The commands configured in the declaration run against the model instead of as real processes. */
const commands = vi.hoisted(() => ({ run: async (_argv: string[]) => '' }));
vi.mock('../../activities/command.ts', () => ({
  runCommand: (argv: string[]) => commands.run(argv),
  requireProgram: async () => undefined,
}));

beforeEach(() => void vi.useFakeTimers({ toFake: ['Date'] }));
afterEach(() => void vi.useRealTimers());

const evictionLimits = { eviction_timeout_seconds: 60, evict_retries: 0, evict_interval: 0 };
const commandOptions = { command_timeout_seconds: 30, command_retries: 0, command_interval: 0 };
const rebootByCommand: Reboot = {
  ...evictionLimits,
  ...commandOptions,
  max_concurrent_reboots: 1,
  reboot_command: ['power-cycle'],
  boot_check_command: [],
};
const repair: Repair = {
  ...evictionLimits,
  max_concurrent_repairs: 1,
  repair_procedures: [
    {
      machine_types: ['a'],
      repair_operations: [
        {
          operation: 'reset',
          health_check_command: ['is-healthy'],
          command_timeout_seconds: 30,
          repair_steps: [{ ...commandOptions, repair_command: ['power-cycle'], need_drain: true, watch_seconds: 120 }],
          success_command: ['close-ticket'],
          success_command_timeout: 30,
        },
      ],
    },
  ],
};

const requestedAt = new Date(0).toISOString();
const shape = { controlPlanes: 3, workers: 2, spares: 0, spareControlPlanes: 0 };
const specCache = createSpecCache();

interface Scenario {
  /** The node to reboot or repair. */
  node: string;
  /** What a person has requested for the node. */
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

/**
 * Runs until no reboot, repair or drain is pending. The Temporal worker is killed once its activities have made `killAfterCall`
 * external calls, such as running a command.
 */
async function runScenario(scenario: Scenario, killAfterCall = Infinity) {
  const { node, wanted, cordoned, reboot, failures = 0, volumesUntil = 0, goesDownAfter = 15 } = scenario;
  const world = convergedWorld({ shape, seed: 1, specCache });
  world.faults = 'off';
  world.declarations = [{ ...specCache.declare(shape), repair, ...(reboot && { reboot }) }];
  const host = hostOf(world, node);
  const { address } = host;
  const request = { by: 'alice', at: requestedAt };
  const repairRecord = {
    ...request,
    address,
    machineType: 'a',
    operation: 'reset',
    source: 'person' as const,
    step: 0,
  };
  const requestRecords =
    wanted === 'reboot' ? { reboots: { [node]: request } } : { repairs: { [address]: repairRecord } };
  world.records = { ...world.records, ...requestRecords };

  if (cordoned) Object.assign(world.kubernetes.nodes.get(node) ?? {}, { schedulable: 'no' });

  const simulation = createSimulation({ world, specCache });
  const worker = createKillableWorker(killAfterCall, (seconds) => simulation.calls.sleep(seconds));
  const machines = createMachines(world, { goesDownAfter });
  const postponed = () => (world.records.reboots?.[node] ?? world.records.repairs?.[address])?.postponed;
  let powerCycleAttempts = 0;
  const programs: Record<string, () => string> = {
    'is-healthy': () => String(machines.rebootRequests.length > 0 && host.power === 'on'),
    'close-ticket': () => '',
    'power-cycle': () => {
      if (Date.parse(postponed()?.until ?? requestedAt) > Date.now())
        recordViolation(world, 'postponed', 'the power cycle is retried before the postponement has ended');
      powerCycleAttempts += 1;
      if (powerCycleAttempts <= failures)
        throw new CkeError({ code: 'NotHealthy', message: 'no power', remedy: 'retry' });
      machines.requestReboot(node);
      return '';
    },
  };
  commands.run = worker.killable({ run: async ([program = '']: string[]) => programs[program]?.() ?? '' }).run;
  simulation.hooks = {
    activities: (run) => machineActivities({ simulation, run, worker, machines }),
    check: () => {
      vi.setSystemTime(world.now * 1000);
      machines.advance();
      if ((postponed()?.times ?? 0) > 1) recordViolation(world, 'postponed', 'one postponement is counted twice');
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
    if (call) finishCall(world, call, 'done');
    else tick(simulation);
    await settle(simulation);
  }
  const { nodes } = world.kubernetes;
  const endState = {
    rebootRequests: machines.rebootRequests,
    cordoned: [...nodes.values()].filter(({ schedulable }) => schedulable === 'no').map(({ name }) => name),
    repairs: Object.values(world.records.repairs ?? {}).map(({ over }) => over?.result),
    violations: world.violations,
    isOver: isOver(),
  };
  return { calls: worker.calls, trace: world.trace, endState };
}

test.each<[what: string, scenario: Scenario]>([
  ['the reboot of a worker node', { node: 'worker-1', wanted: 'reboot' }],
  ['the reboot of a node that a person had cordoned', { node: 'worker-1', wanted: 'reboot', cordoned: true }],
  ['the reboot of a control plane', { node: 'cp-1', wanted: 'reboot' }],
  [
    'a reboot by a slow power controller',
    { node: 'worker-1', wanted: 'reboot', reboot: rebootByCommand, goesDownAfter: 60 },
  ],
  [
    'a reboot whose command fails at first',
    { node: 'worker-1', wanted: 'reboot', reboot: rebootByCommand, failures: 1 },
  ],
  [
    'a reboot whose first drain is abandoned',
    { node: 'worker-1', wanted: 'reboot', reboot: rebootByCommand, volumesUntil: 1300 },
  ],
  ['the repair of a worker node', { node: 'worker-1', wanted: 'repair' }],
  ['the repair of a control plane', { node: 'cp-1', wanted: 'repair' }],
  ['a repair whose first drain is abandoned', { node: 'worker-1', wanted: 'repair', volumesUntil: 1300 }],
])(
  '%s: no matter when the Temporal worker is killed, the machine reboots once, and the node stays cordoned only if it began cordoned',
  async (_what, scenario) => {
    const { calls, endState } = await runScenario(scenario);
    const repairs = scenario.wanted === 'repair' ? ['succeeded'] : [];
    expect(endState).toEqual({
      rebootRequests: [scenario.node],
      cordoned: scenario.cordoned ? [scenario.node] : [],
      repairs,
      violations: [],
      isOver: true,
    });
    for (const [index, call] of calls.entries()) {
      const killed = await runScenario(scenario, index + 1);
      expect
        .soft(killed.endState, `killed after call ${index + 1}, ${call}\n${killed.trace.join('\n')}`)
        .toEqual(endState);
    }
  },
);
