import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';
import type { Fence } from '../../activities/fence.ts';
import type { NodeLookup } from '../../activities/nodes/node-lookup.ts';
import { controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import { isSynced, memberOn } from './model/etcd.ts';
import { healthOf } from './model/serving.ts';
import { hostOf, putEtcdRecord } from './model/world.ts';
import type { Simulation } from './simulation.ts';

type WaitingActivities = Pick<StepActivities, 'awaitHealthy' | 'awaitMemberSynced' | 'concludeBootstrap'>;

const timeoutSeconds = 30;

/** Simulated versions of the activities that wait. They use the simulation's clock. */
export function waitingActivities(
  simulation: Simulation,
  { fence, nodeLookup }: { fence: Fence; nodeLookup: NodeLookup },
): WaitingActivities {
  const { world, calls } = simulation;

  /** Polls `whyWaiting` until it returns undefined. On timeout, returns the last reason for waiting. */
  const poll = async (whyWaiting: () => Promise<string | undefined>): Promise<string | undefined> => {
    const deadline = world.now + timeoutSeconds;
    for (;;) {
      const because = await whyWaiting();
      if (because === undefined || world.now >= deadline) return because;
      await calls.sleep(1);
    }
  };

  return {
    awaitHealthy: async ({ node, component }) => {
      const host = hostOf(world, node);
      const currentContainer = () => host.containers.get(component);
      const because = await poll(() =>
        calls.read(host, () => {
          const container = currentContainer();
          const health = healthOf(world, host, component);
          if (container !== undefined && (container.restarts >= 3 || container.state === 'exited'))
            throw failure('CrashLoop', `${component} on ${node} keeps dying; it says: ${container.log.at(-1)}`);
          return health.state === 'healthy' ? undefined : health.because;
        }),
      );
      if (because !== undefined && !['running', 'restarting'].includes(currentContainer()?.state ?? 'gone'))
        throw failure('NotHealthy', `${component} on ${node} is not healthy: ${because}`);
    },

    awaitMemberSynced: async ({ node }) => {
      const host = hostOf(world, node);
      await poll(() => calls.read(host, () => (isSynced(world, node) ? undefined : 'it is not in sync')));
    },

    concludeBootstrap: async (mandate) => {
      const declaration = world.declarations[mandate.revision - 1];
      const names = controlPlaneNames(declaration ?? { nodes: [] });
      const because = await poll(async () => {
        const unsynced = names.filter((name) => !isSynced(world, name));
        return unsynced.length === 0 ? undefined : `${unsynced.join(', ')} not in sync`;
      });
      if (because !== undefined) throw failure('NotHealthy', `etcd does not serve: ${because}`);
      await nodeLookup.declared({ ...mandate, node: names[0] ?? '' });
      await fence.mayAct(mandate);
      const { etcd } = world.records;
      if (etcd.state !== 'started') return;
      const memberships = Object.fromEntries(
        Object.entries(etcd.memberships).map(([name, membership]) => {
          const memberId = memberOn(world, name)?.memberId;
          return [name, { ...membership, state: 'settled' as const, ...(memberId !== undefined && { memberId }) }];
        }),
      );
      putEtcdRecord(world, { ...etcd, state: 'done', memberships });
    },
  };
}

function failure(code: 'CrashLoop' | 'NotHealthy', message: string): CkeError {
  return new CkeError({ code, message, remedy: 'never' });
}
