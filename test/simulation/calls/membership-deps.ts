import { createMembershipClient, type MembershipClient } from '../../../activities/etcd/members.ts';
import { hasQuorum } from '../model/etcd.ts';
import { addLearner, promote, remove } from '../model/membership.ts';
import { observeEtcd } from '../model/observe.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { EtcdMember, EtcdObservation } from '../../../cluster/observation.ts';
import { checkMemberRemovalApproved } from '../properties/approval-properties.ts';
import type { Run } from './calls.ts';
import { recordViolation } from '../model/world.ts';
import type { Simulation } from '../simulation.ts';

/** The real membership client, including its safety rules. Its calls to etcd go to a fake that edits the model's member list. */
export function createModelMembershipClient(simulation: Simulation, run: Run): MembershipClient {
  const { world, calls, safety } = simulation;
  /** The change takes effect immediately, so nothing can happen between the client's safety check and the change. */
  const change = <T>(what: string, act: () => T) => {
    if (!hasQuorum(world)) recordViolation(world, 'I-01', `"${what}" was requested while etcd had no quorum`);
    return calls.effect({ what, run, act, delay: 'none' });
  };
  const changeAfterSnapshot = <T>(what: string, act: () => T) => {
    if (safety.snapshot === 'none')
      recordViolation(world, 'snapshot', `"${what}" was requested without a prior snapshot`);
    safety.snapshot = 'none';
    return change(what, act);
  };
  const gateway = {
    addLearner: (url: string) => {
      const host = [...world.hosts.values()].find(({ address }) => url === `https://${address}:2380`);
      return changeAfterSnapshot(`add an etcd learner on ${host?.name}`, () => addLearner(world, host?.name ?? ''));
    },
    promote: (id: string) => change(`promote etcd member ${id}`, () => promote(world, id)),
    remove: (id: string) =>
      changeAfterSnapshot(`remove etcd member ${id}`, () => {
        checkMemberRemovalApproved({ world, decision: run.decision }, id);
        remove(world, id, run.decision?.declaration);
      }),
  };
  type Deps = Parameters<typeof createMembershipClient>[0];
  const deps = {
    observe: async () => requireObservedEtcd(observeEtcdWithSyncTimes(simulation)),
    gatewayOf: (_reach: unknown, _member: EtcdMember) => gateway,
    syncedGateway: () => gateway,
  } as unknown as Deps;
  return createMembershipClient(deps);
}

/** Simulates the snapshot that is taken before a membership change. */
export async function takeModelSnapshot({ world, safety }: Simulation): Promise<void> {
  if (!hasQuorum(world)) throw unavailable('no member is in sync');
  safety.snapshot = 'taken';
}

/** Observes etcd and adds how long each member has been in sync or out of sync. Those durations reset when the manager crashes. */
export function observeEtcdWithSyncTimes({ world, syncTracker }: Simulation): EtcdObservation {
  return syncTracker.note('model', observeEtcd(world));
}

function requireObservedEtcd(etcd: EtcdObservation) {
  if (etcd.state === 'unobservable') throw unavailable(etcd.because);
  return etcd;
}

function unavailable(because: string): CkeError {
  return new CkeError({ code: 'EtcdUnavailable', message: `etcd can't be observed: ${because}`, remedy: 'retry' });
}
