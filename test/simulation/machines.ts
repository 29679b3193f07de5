import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';
import { departureActivities } from '../../activities/nodes/departure.ts';
import { kubernetesActivities } from '../../activities/kubernetes/steps.ts';
import { rebootActivities } from '../../activities/maintenance/reboots.ts';
import { repairActivities } from '../../activities/maintenance/repairs.ts';
import type { ClusterRecords, RebootRecord, RepairRecord } from '../../cluster/observation.ts';
import type { Run } from './calls/calls.ts';
import { modelEtcdDeps } from './calls/etcd-deps.ts';
import { modelKubernetes } from './calls/kubernetes-activities.ts';
import type { KillableWorker } from './killable-worker.ts';
import { powerOff, powerOn } from './model/engine.ts';
import { hostOf, isReachable, logTrace, recordViolation, type World } from './model/world.ts';
import { modelFence, modelNodeLookup } from './calls/deps.ts';
import type { Simulation } from './simulation.ts';

/** Seconds for which a machine is down while it reboots. */
const downSeconds = 45;

/** Simulated machines that reboot on command. */
export interface Machines {
  /** The names of the machines that received a reboot command, with one entry per command. */
  rebootRequests: string[];
  requestReboot(name: string): void;
  bootId(name: string): Promise<string>;
  /** Powers off the machines that are due to go down now, and powers on the machines that are due to come back. */
  advance(): void;
}

/** `goesDownAfter` is the number of seconds from the reboot command until the machine goes down. */
export function createMachines(world: World, { goesDownAfter }: { goesDownAfter: number }): Machines {
  const rebootRequests: string[] = [];
  const bootCounts = new Map<string, number>();
  const timedRequests: { name: string; at: number }[] = [];
  return {
    rebootRequests,
    requestReboot: (name) => {
      logTrace(world, `${name} is told to reboot`);
      if (world.kubernetes.nodes.get(name)?.schedulable !== 'no')
        recordViolation(world, 'drained', `${name} was told to reboot while it was not cordoned`);
      rebootRequests.push(name);
      timedRequests.push({ name, at: world.now });
    },
    bootId: async (name) => {
      if (!isReachable(hostOf(world, name))) throw new Error(`${name} is down`);
      return `boot ${bootCounts.get(name) ?? 0}`;
    },
    advance: () => {
      for (const { name, at } of timedRequests) {
        const host = hostOf(world, name);
        if (world.now === at + goesDownAfter) powerOff(world, host);
        if (world.now !== at + goesDownAfter + downSeconds || host.power === 'on') continue;
        bootCounts.set(name, (bootCounts.get(name) ?? 0) + 1);
        powerOn(world, host);
      }
    },
  };
}

interface MachineActivityContext {
  simulation: Simulation;
  run: Run;
  worker: KillableWorker;
  machines: Machines;
}

/** The real drain, reboot and repair activities, running against the model's records, API servers and machines. */
export function machineActivities({
  simulation,
  run,
  worker,
  machines,
}: MachineActivityContext): Partial<StepActivities> {
  const { world, calls } = simulation;
  const { store, declarations, credentials } = modelEtcdDeps(simulation, run);
  const nodeLookup = modelNodeLookup(simulation, run);
  const machineOf = (name: string) =>
    worker.killable({ bootId: () => machines.bootId(name), reboot: async () => machines.requestReboot(name) });
  const uncordon = ({ node }: { node: string }) =>
    calls.effect({
      what: `uncordon ${node}`,
      run,
      act: () => Object.assign(world.kubernetes.nodes.get(node) ?? {}, { schedulable: 'yes' }),
    });
  const deps = {
    declarations,
    credentials,
    fence: worker.killable(modelFence(simulation)),
    nodeLookup: {
      ...nodeLookup,
      declared: async (mandate: Parameters<typeof nodeLookup.declared>[0]) => ({
        ...(await nodeLookup.declared(mandate)),
        machine: machineOf(mandate.node),
      }),
    },
    kubernetes: worker.killable({
      ...modelKubernetes(simulation, run),
      uncordon,
      deleteOnDeletePods: async () => undefined,
    }),
    store: {
      records: worker.killable(store.records),
      reboots: worker.killable(modelRebootStore(world)),
      repairs: worker.killable(modelRepairStore(world)),
    },
    pause: (seconds: number) => calls.sleep(seconds),
  } as never;
  const [departures, kubernetes] = [departureActivities(deps), kubernetesActivities(deps)];
  const drains: Pick<StepActivities, 'evictPods' | 'uncordonNode'> = {
    evictPods: (mandate) => departures.evictPods(mandate),
    uncordonNode: (mandate) => kubernetes.uncordonNode(mandate),
  };
  return worker.withRetry({ ...drains, ...rebootActivities(deps), ...repairActivities(deps) });
}

function updateRecords(world: World, change: Partial<ClusterRecords>): void {
  world.records = { ...world.records, ...change };
}

function modelRebootStore(world: World) {
  return {
    get: async (_cluster: string, node: string) => world.records.reboots?.[node],
    update: async (_cluster: string, node: string, record: RebootRecord) => {
      updateRecords(world, { reboots: { ...world.records.reboots, [node]: record } });
      return 'written';
    },
    conclude: async (_cluster: string, node: string) => {
      const { [node]: _concluded, ...others } = world.records.reboots ?? {};
      updateRecords(world, { reboots: others });
    },
  };
}

function modelRepairStore(world: World) {
  return {
    get: async (_cluster: string, address: string) => world.records.repairs?.[address],
    change: async (_cluster: string, address: string, next: (current: RepairRecord) => RepairRecord | undefined) => {
      const current = world.records.repairs?.[address];
      const written = current === undefined || current.over ? undefined : next(current);
      if (written) updateRecords(world, { repairs: { ...world.records.repairs, [address]: written } });
      return written;
    },
  };
}
