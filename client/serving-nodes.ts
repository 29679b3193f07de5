import { ownCredentials } from '../activities/credentials.ts';
import { createKubernetes } from '../activities/kubernetes/kubernetes.ts';
import { evictOnRecord, uncordonOnRecord } from '../activities/kubernetes/recorded-drain.ts';
import { serversOf } from '../activities/kubernetes/servers-of.ts';
import { drainSeconds } from '../cluster/decide/departing.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import { isControlPlane } from '../cluster/declaration/nodes.ts';
import { CkeError } from '../cluster/errors.ts';
import type { ClusterRecords } from '../cluster/observation.ts';
import type { ClusterView, NodeView } from '../cluster/view.ts';
import { tellEntity } from './commands/pause.ts';
import { declaredNode } from './declared-node.ts';
import type { DrainPorts } from './drained-node.ts';
import { untilLastRoundIsOver } from './last-round.ts';
import { askView } from './look.ts';
import { operatorName } from './operator.ts';
import type { Session } from './session.ts';

const because = 'a new container runtime';

/** Takes nodes of a running cluster out of service and back. Takes the same lease as `pause --node`, and records drains like reconcile. */
export function servingNodes(session: Session, declaration: Declaration): Omit<DrainPorts, 'tell'> {
  const { name: cluster } = declaration;
  const { leases, records, epochs } = session.store();
  const kubernetes = createKubernetes();
  const credentials = ownCredentials(session.vault());
  const mayAct = () => Promise.resolve();
  const onRecord = async (node: string) => {
    const servers = await serversOf(credentials, declaration);
    return { servers, node, records, kubernetes, mayAct };
  };
  const current = () => epochs.current(cluster);
  return {
    async hold(node) {
      const standing = await leases.grant(cluster, node, { holder: operatorName(session), because });
      if (standing.because !== because) throw heldForOtherWork(node, standing.because);
      await untilLastRoundIsOver(() => session.temporal(), cluster);
    },
    async giveBack(node) {
      await leases.release(cluster, node);
      await tellEntity(session, cluster, `${operatorName(session)} gave ${node} back`);
    },
    async whyNeeded(node) {
      if (!declaredNode(declaration, node).control_plane) return undefined;
      // Checked after our own lease is taken: if two commands run at the same time, at least one sees the other's lease.
      const other = heldBeside(node, declaration, await records.all(cluster));
      return other ?? whyNotStop(await askView(await session.temporal(), cluster), node);
    },
    async evict(node) {
      const drain = await onRecord(node);
      return underNewestEpoch(current, (epoch) => evictOnRecord({ ...drain, purpose: 'upgrade', epoch }));
    },
    async observe(node) {
      const servers = await serversOf(credentials, declaration);
      const seen = await kubernetes.observe({ ...servers, declaration, podsOn: [node] });
      if (seen.state === 'unobservable')
        throw new CkeError({ code: 'KubernetesUnavailable', message: seen.because, remedy: 'retry' });
      const { ready = 'unknown', runtime = '' } = seen.nodes.find(({ name }) => name === node) ?? {};
      return { ready, runtime, pods: seen.podsToEvict?.[node] ?? [] };
    },
    async uncordon(node) {
      const drain = await onRecord(node);
      await underNewestEpoch(current, (epoch) => uncordonOnRecord({ ...drain, epoch }));
    },
    drainSeconds: drainSeconds(declaration.reboot),
    pauseMilliseconds: 5_000,
  };
}

const mostEpochs = 5;

/**
 * Writes with the newest epoch, and retries if an operation has begun meanwhile. Such an operation leaves a paused node alone, but it
 * takes a newer epoch.
 */
export async function underNewestEpoch<T>(
  current: () => Promise<number>,
  write: (epoch: number) => Promise<T>,
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write(await current());
    } catch (error) {
      const isFenced = error instanceof CkeError && error.complaint.code === 'Fenced';
      if (!isFenced || attempt === mostEpochs) throw error;
    }
  }
}

function heldForOtherWork(node: string, work: string): CkeError {
  return new CkeError({
    code: 'StoreConflict',
    message: `${node} is already paused for other work`,
    node,
    got: work,
    fix: `cke-client resume --node ${node}, once the work on the node is finished`,
    remedy: 'never',
  });
}

/** Another paused control plane is a reason to wait: it may be stopped at any moment, even if it is healthy now. */
function heldBeside(node: string, declaration: Declaration, { leases = {} }: ClusterRecords): string | undefined {
  const others = Object.entries(leases).filter(([name]) => name !== node && isControlPlane(declaration, name));
  return others.map(([name, { holder, because: why }]) => `${name} is paused by ${holder}: ${why}`)[0];
}

/** Why a control plane must not be stopped: another control plane is unhealthy, and with both down, writes may stop. Pure. */
export function whyNotStop({ nodes, etcd }: Pick<ClusterView, 'nodes' | 'etcd'>, name: string): string | undefined {
  if (etcd.state === 'unobservable') return `etcd can't be observed: ${etcd.because}`;
  const behind = etcd.members.filter(({ node, sync }) => node !== name && sync !== 'synced').map(({ node }) => node);
  if (behind.length > 0) return `the etcd member on ${behind.join(', ')} is not in sync`;
  const silent = nodes.filter((node) => node.name !== name && node.role === 'control-plane' && !hasApiServer(node));
  return silent.length > 0
    ? `the API server on ${silent.map((node) => node.name).join(', ')} does not serve`
    : undefined;
}

function hasApiServer({ components }: NodeView): boolean {
  return components.some(({ component, health }) => component === 'kube-apiserver' && health === 'healthy');
}
