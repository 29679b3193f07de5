import { setTimeout as sleep } from 'node:timers/promises';
import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { EtcdMember, EtcdObservation } from '../../../cluster/observation.ts';
import type { Mandate, NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { etcdAccessOf, type EtcdDeps } from './access.ts';
import { pollDelayAfter } from '../../components/poll-delay.ts';
import { crashLoopError, startupOf } from '../../components/startup.ts';

const syncTimeoutMilliseconds = 45_000;

/**
 * Waits until the members on all declared control planes are in sync, and returns them.
 * @throws CkeError NotHealthy on timeout; a retry of the activity continues to wait
 * @throws CkeError CrashLoop as soon as a member is found to keep crashing
 */
export async function awaitAllSynced(deps: EtcdDeps, mandate: Mandate): Promise<EtcdMember[]> {
  const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
  const controlPlaneNodes = controlPlanes(declaration);
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const began = Date.now();
  for (;;) {
    const seen = await deps.etcd.observe(etcdAccess);
    const synced = syncedMembers(seen);
    if (synced.length === controlPlaneNodes.length) return synced;
    await Promise.all(controlPlaneNodes.map(({ name }) => requireNoCrashLoop(deps, { ...mandate, node: name })));
    const waitedMilliseconds = Date.now() - began;
    if (waitedMilliseconds > syncTimeoutMilliseconds)
      throw notSyncedError(controlPlaneNodes.map(({ name }) => name).join(', '), seen, controlPlaneNodes.length);
    await sleep(pollDelayAfter(waitedMilliseconds));
  }
}

/**
 * Waits up to 45 s for a restarted member to be in sync. If the member needs longer, the operation waits for it in its next rounds.
 * @throws CkeError CrashLoop as soon as the member is found to keep crashing
 */
export async function awaitMemberSynced(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { declaration } = await deps.declarations.get(mandate.cluster, mandate.revision);
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const began = Date.now();
  while (Date.now() - began < syncTimeoutMilliseconds) {
    const seen = await deps.etcd.observe(etcdAccess);
    if (syncedMembers(seen).some(({ node }) => node === mandate.node)) return;
    await requireNoCrashLoop(deps, mandate);
    await sleep(pollDelayAfter(Date.now() - began));
  }
}

async function requireNoCrashLoop({ nodeLookup }: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { docker } = await nodeLookup.ofMember(mandate);
  const container = await docker.inspect('etcd');
  if (startupOf(container) === 'keeps crashing')
    throw await crashLoopError({ docker, node: mandate.node, component: 'etcd', container });
}

function syncedMembers(seen: EtcdObservation): EtcdMember[] {
  return seen.state === 'observed' ? seen.members.filter(({ sync }) => sync === 'synced') : [];
}

function notSyncedError(nodes: string, seen: EtcdObservation, wantedCount: number): CkeError {
  return new CkeError({
    code: 'NotHealthy',
    message: `etcd was started on ${nodes}, but is not in sync yet`,
    got: describeSync(seen, wantedCount),
    fix: 'docker logs etcd on the nodes named above',
    remedy: 'retry',
  });
}

function describeSync(seen: EtcdObservation, wantedCount: number): string {
  if (seen.state === 'unobservable') return seen.because;
  const unsynced = seen.members
    .filter(({ sync }) => sync !== 'synced')
    .map(({ node, because }) => `${node}: ${because}`);
  return `${seen.members.length - unsynced.length} of ${wantedCount} members are in sync; ${unsynced.join('; ')}`;
}
