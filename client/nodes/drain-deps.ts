import { ownCredentials } from '../../activities/access/own-credentials.ts';
import { createKubernetes } from '../../activities/kubernetes/kubernetes.ts';
import { runRecordedDrainPass, endRecordedDrain } from '../../activities/maintenance/recorded-drain.ts';
import { serversOf } from '../../activities/kubernetes/servers-of.ts';
import { drainTimeoutSeconds } from '../../cluster/nodes/departing.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { isControlPlane } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ClusterRecords } from '../../cluster/observation.ts';
import type { ClusterView, NodeView } from '../../cluster/view.ts';
import { notifyEntity } from '../reconcile/pause.ts';
import { requireDeclaredNode } from './declared-node.ts';
import { drainLease, isDrainLease, type DrainDeps } from './drained-node.ts';
import { waitForStepsBeforePause } from '../reconcile/earlier-steps.ts';
import { askView } from '../session/ask-worker.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';

/**
 * Returns the functions that take a node of a running cluster out of service and put it back. They pause the node with the same lease as
 * `pause --node`, and record drains in the store as reconcile does.
 */
export function createDrainDeps(session: Session, declaration: Declaration): Omit<DrainDeps, 'print'> {
  const { name: cluster } = declaration;
  const { leases, records, epochs } = session.store();
  const kubernetes = createKubernetes();
  const credentials = ownCredentials(session.vault());
  const mayAct = () => Promise.resolve();
  const drainContext = async (node: string) => {
    const servers = await serversOf(credentials, declaration);
    return { servers, node, records, kubernetes, mayAct };
  };
  const currentEpoch = () => epochs.current(cluster);
  return {
    async pauseNode(node) {
      const lease = await leases.grant(cluster, node, { holder: operatorName(session), ...drainLease });
      if (!isDrainLease(lease)) throw alreadyPausedError(node, lease.because);
      await waitForStepsBeforePause(() => session.temporal(), cluster);
    },
    async resumeNode(node) {
      await leases.release(cluster, node);
      await notifyEntity(session, cluster, `${operatorName(session)} resumed ${node}`);
    },
    async whyNotDrain(node) {
      if (!requireDeclaredNode(declaration, node).control_plane) return undefined;
      // Checked after our own lease is taken: if two commands run at the same time, at least one sees the other's lease.
      const other = otherPausedControlPlane(node, declaration, await records.all(cluster));
      return other ?? whyNotStop(await askView(await session.temporal(), cluster), node);
    },
    async evict(node) {
      const drain = await drainContext(node);
      return underNewestEpoch(currentEpoch, (epoch) => runRecordedDrainPass({ ...drain, purpose: 'upgrade', epoch }));
    },
    async observe(node) {
      const servers = await serversOf(credentials, declaration);
      const observation = await kubernetes.observe({ ...servers, declaration, podsOn: [node] });
      if (observation.state === 'unobservable')
        throw new CkeError({ code: 'KubernetesUnavailable', message: observation.because, remedy: 'retry' });
      const { ready = 'unknown', runtime = '' } = observation.nodes.find(({ name }) => name === node) ?? {};
      return { ready, runtime, pods: observation.podsToEvict?.[node] ?? [] };
    },
    async uncordon(node) {
      const drain = await drainContext(node);
      await underNewestEpoch(currentEpoch, (epoch) => endRecordedDrain({ ...drain, epoch }));
    },
    isDrained: async (node) => (await records.all(cluster)).drains?.[node] !== undefined,
    drainSeconds: drainTimeoutSeconds(declaration.reboot),
    pauseMilliseconds: 5_000,
  };
}

const maxAttempts = 5;

/**
 * Calls `write` with the newest fencing epoch. An operation that starts meanwhile takes a newer epoch, so the write fails with `Fenced`
 * and is retried. Retrying is safe, because operations do not touch a paused node.
 */
export async function underNewestEpoch<T>(
  currentEpoch: () => Promise<number>,
  write: (epoch: number) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write(await currentEpoch());
    } catch (error) {
      const isFenced = error instanceof CkeError && error.complaint.code === 'Fenced';
      if (!isFenced || attempt === maxAttempts) throw error;
    }
  }
}

function alreadyPausedError(node: string, pauseReason: string): CkeError {
  return new CkeError({
    code: 'StoreConflict',
    message: `${node} is already paused for other work`,
    node,
    got: pauseReason,
    fix: `cke-client resume --node ${node}, once the work on the node is finished`,
    remedy: 'never',
  });
}

/** Describes another control plane that is paused, if any. We must wait for that node, because it may be stopped at any moment. */
function otherPausedControlPlane(
  node: string,
  declaration: Declaration,
  { leases = {} }: ClusterRecords,
): string | undefined {
  const paused = Object.entries(leases).filter(([name]) => name !== node && isControlPlane(declaration, name));
  return paused.map(([name, { holder, because: why }]) => `${name} is paused by ${holder}: ${why}`)[0];
}

/**
 * Returns why the control plane `name` must not be stopped, or undefined if it may be. All other control planes must be healthy, because
 * with two of them down the cluster may stop accepting writes. Pure.
 */
export function whyNotStop({ nodes, etcd }: Pick<ClusterView, 'nodes' | 'etcd'>, name: string): string | undefined {
  if (etcd.state === 'unobservable') return `etcd can't be observed: ${etcd.because}`;
  const behind = etcd.members.filter(({ node, sync }) => node !== name && sync !== 'synced').map(({ node }) => node);
  if (behind.length > 0) return `the etcd member on ${behind.join(', ')} is not in sync`;
  const unhealthy = nodes.filter(
    (node) => node.name !== name && node.role === 'control-plane' && !hasHealthyApiServer(node),
  );
  return unhealthy.length > 0
    ? `the API server on ${unhealthy.map((node) => node.name).join(', ')} is not healthy`
    : undefined;
}

function hasHealthyApiServer({ components }: NodeView): boolean {
  return components.some(({ component, health }) => component === 'kube-apiserver' && health === 'healthy');
}
