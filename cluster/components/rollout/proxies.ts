import { controlPlanes, workerNodesOf } from '../../declaration/nodes.ts';
import { rolloutLimitsOf, type Block, type Blocks } from '../../reconcile/blocks.ts';
import {
  combine,
  formerControlPlanes,
  unusableControlPlanes,
  placements,
  type Facts,
  type PlanningRule,
  type Reason,
} from '../../reconcile/facts.ts';
import { componentsOf } from '../component-spec.ts';
import { apiServerPlacements, someApiServerServes } from './api-servers.ts';
import { conditionOf, isRunning, mayRecover, type Placement } from './placement.ts';
import { rollOut } from './rollout.ts';

/** Rolls out rivers to every node. */
export const rollOutRivers =
  (blocks: Blocks): PlanningRule =>
  (facts) => {
    const { nodes, update_strategy } = facts.declaration;
    const atOnce = update_strategy.max_concurrent_updates;
    return rollOut(placements(facts, 'rivers', nodes), { atOnce, ...rolloutLimitsOf(facts, blocks) });
  };

/**
 * The new spec of a proxy lists only the declared control planes. While none of them has a healthy API server and a former control
 * plane still runs one, replacing a proxy would cut its node off from the API or from etcd. API servers on former control planes
 * are not probed, so it is enough that one runs. A missing proxy is created all the same.
 */
export const whileOnlyFormerApiServersServe: Block = (facts) => {
  const isCutOff =
    !someApiServerServes(facts) &&
    formerControlPlanes(facts).some(({ containers }) => isRunning(conditionOf(containers['kube-apiserver'])));
  return ({ container }) =>
    isCutOff && container !== undefined
      ? { kind: 'no-api-server', because: 'waiting for a healthy API server on a declared control plane' }
      : undefined;
};

/** Rolls out etcd-rivers to control planes, whose API servers need it, and to worker nodes if `on_workers` is set. */
export const rollOutEtcdRivers =
  (blocks: { controlPlanes: Blocks; workers: Blocks }): PlanningRule =>
  (facts) => {
    const { declaration } = facts;
    const workersWithProxy = workerNodesOf(declaration).filter((node) =>
      componentsOf(declaration, node).includes('etcd-rivers'),
    );
    return combine([
      rollOut(controlPlaneEtcdRivers(facts), { atOnce: 1, ...rolloutLimitsOf(facts, blocks.controlPlanes) }),
      rollOut(placements(facts, 'etcd-rivers', workersWithProxy), {
        atOnce: declaration.update_strategy.max_concurrent_updates,
        ...rolloutLimitsOf(facts, blocks.workers),
      }),
    ]);
  };

const controlPlaneEtcdRivers = (facts: Facts): Placement[] =>
  placements(facts, 'etcd-rivers', controlPlanes(facts.declaration));

/**
 * Replacing etcd-rivers cuts the node's API server off from etcd. So etcd-rivers is replaced only while all other API servers are known to
 * be healthy. Even if no API server is healthy, etcd-rivers is replaced on one node at a time, because the API servers may recover
 * during the rollout.
 */
export function untilOtherApiServersServe(facts: Facts): ReturnType<Block> {
  const proxies = controlPlaneEtcdRivers(facts);
  const servers = apiServerPlacements(facts);
  const unobserved = unusableControlPlanes(facts);
  const { etcd, records } = facts.observation;
  // Before etcd is bootstrapped, no API server works, so replacing etcd-rivers does no harm. After the bootstrap, the replacement waits
  // while etcd can't be observed: an API server that looks unhealthy only because etcd is slow still needs its etcd-rivers.
  const etcdUnobservedReason =
    etcd.state === 'unobservable' && records.etcd.state === 'done'
      ? {
          kind: 'etcd-unobserved',
          because: `can't determine whether API servers need etcd-rivers now: ${etcd.because}`,
        }
      : undefined;
  return ({ node: { name } }) => {
    const recreating = proxies.find((one) => one.node.name !== name && isAwaitingRecreation(one));
    if (recreating !== undefined)
      return {
        kind: 'other-instance',
        because: `waiting for etcd-rivers on ${recreating.node.name} to be recreated`,
        nodes: [recreating.node.name],
      };
    if (!servers.some((server) => server.node.name === name && ['healthy', 'silent'].includes(server.condition)))
      return etcdUnobservedReason;
    if (unobserved.length > 0)
      return {
        kind: 'control-plane-unobserved',
        because: `${unobserved.join(', ')} can't be observed, and the API server on ${name} may be the only healthy one`,
        nodes: unobserved,
      };
    const unhealthy = describeUnhealthyElsewhere(name, [...servers, ...proxies]);
    return (
      unhealthy && {
        ...unhealthy,
        because: `${unhealthy.because}, and the API server on ${name} would lose its connection to etcd during the replacement`,
      }
    );
  };
}

/** Describes the first unhealthy component on another node. */
function describeUnhealthyElsewhere(name: string, candidates: Placement[]): Reason | undefined {
  const unhealthy = candidates.find((one) => one.node.name !== name && one.condition !== 'healthy');
  return (
    unhealthy && {
      kind: 'other-unhealthy',
      because: `${unhealthy.component} on ${unhealthy.node.name} is not healthy`,
      nodes: [unhealthy.node.name],
    }
  );
}

const isAwaitingRecreation = (one: Placement): boolean =>
  one.drift !== undefined && !isRunning(one.condition) && one.failedStep === undefined;

/**
 * If Docker is about to restart a node's etcd-rivers, that container may work again at any moment. Replacing it could then cut a
 * working API server off from etcd. So the replacement waits while an API server or etcd-rivers on another node is unhealthy.
 */
export function whileEtcdRiversMayRecover(facts: Facts): ReturnType<Block> {
  const all = [...apiServerPlacements(facts), ...controlPlaneEtcdRivers(facts)];
  return (one) => {
    if (!mayRecover(one)) return undefined;
    const unhealthy = describeUnhealthyElsewhere(one.node.name, all);
    return (
      unhealthy && {
        ...unhealthy,
        because: `Docker is restarting etcd-rivers on ${one.node.name}, and ${unhealthy.because}`,
      }
    );
  };
}
