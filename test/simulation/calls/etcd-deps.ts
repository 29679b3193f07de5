import type { etcdActivities } from '../../../activities/etcd/steps/etcd.ts';
import type { ClusterRecords, DrainRecord, EnrolledNode, EtcdRecord } from '../../../cluster/observation.ts';
import { putEtcdRecord, recordViolation, type World } from '../model/world.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { Run } from './calls.ts';
import { memberOn, transferLeadership } from '../model/etcd.ts';
import { observeEtcdWithSyncTimes, createModelMembershipClient } from './membership-deps.ts';
import type { Simulation } from '../simulation.ts';

type EtcdDeps = Parameters<typeof etcdActivities>[0];

interface EpochGuard {
  epoch: number;
}

/** The records of nodes. Writes are fenced by epoch, as in the management etcd. */
function nodeRecords(world: World) {
  const checkEpoch = ({ epoch }: EpochGuard) => {
    if (epoch !== world.epoch)
      throw new CkeError({ code: 'Fenced', message: `epoch ${epoch} is over`, remedy: 'never' });
  };
  const put = (change: Partial<ClusterRecords>) => {
    world.records = { ...world.records, ...change };
  };
  return {
    enrolNode: async (_cluster: string, name: string, node: EnrolledNode, guard: EpochGuard) => {
      checkEpoch(guard);
      put({ nodes: { ...world.records.nodes, [name]: node } });
    },
    putDrain: async (_cluster: string, name: string, drain: DrainRecord, guard: EpochGuard) => {
      checkEpoch(guard);
      put({ drains: { ...world.records.drains, [name]: drain } });
    },
    removeDrain: async (_cluster: string, name: string, guard: EpochGuard) => {
      checkEpoch(guard);
      put({ drains: without(world.records.drains, name) });
    },
    removeNode: async (_cluster: string, name: string, guard: EpochGuard) => {
      checkEpoch(guard);
      if (memberOn(world, name) !== undefined)
        recordViolation(
          world,
          'W-08',
          `${name} was cleaned and its records were deleted while it is still an etcd member`,
        );
      const { nodes, drains, ownedAttributes, cniConfigurations } = world.records;
      put({
        nodes: without(nodes, name),
        drains: without(drains, name),
        ownedAttributes: without(ownedAttributes, name),
        cniConfigurations: without(cniConfigurations, name),
      });
    },
  };
}

const without = <T>(entries: Record<string, T> = {}, name: string): Record<string, T> =>
  Object.fromEntries(Object.entries(entries).filter(([key]) => key !== name));

/**
 * Simulated dependencies of the real etcd activities, except `nodeLookup` and `fence`. Only the methods that the
 * activities call are implemented.
 */
export function modelEtcdDeps(simulation: Simulation, run: Run): Omit<EtcdDeps, 'nodeLookup' | 'fence'> {
  const { world, calls } = simulation;
  const deps = {
    declarations: {
      get: async (_cluster: string, revision: number) => ({ declaration: world.declarations[revision - 1], revision }),
    },
    credentials: { etcd: async () => ({}), kubernetes: async () => ({}) },
    store: {
      records: {
        ...nodeRecords(world),
        all: async () => world.records,
        ofNode: async (_cluster: string, node: string) => ({
          enrolled: world.records.nodes?.[node],
          owned: world.records.ownedAttributes[node],
          drain: world.records.drains?.[node],
        }),
        getEtcdRecord: async () => ({ record: world.records.etcd, version: String(world.recordVersion) }),
        putEtcdRecord: async (
          _cluster: string,
          record: EtcdRecord,
          { version, epoch }: { version: string; epoch: number },
        ) => {
          if (epoch !== world.epoch || version !== String(world.recordVersion))
            throw new CkeError({ code: 'StoreConflict', message: 'the record has changed', remedy: 'retry' });
          return String(putEtcdRecord(world, record));
        },
      },
    },
    etcd: {
      observe: async () => observeEtcdWithSyncTimes(simulation),
      ...createModelMembershipClient(simulation, run),
      moveLeader: ({ to }: { to: string }) =>
        calls.effect({
          what: `move the leadership of etcd to ${to}`,
          run,
          act: () => transferLeadership(world, to),
        }),
      enableAuthentication: () =>
        calls.effect({
          what: 'enable etcd authentication',
          run,
          act: () => {
            world.etcd.authentication = 'enabled';
          },
        }),
    },
  };
  return deps as unknown as Omit<EtcdDeps, 'nodeLookup' | 'fence'>;
}
