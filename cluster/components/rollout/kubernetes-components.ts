import { controlPlanes } from '../../declaration/nodes.ts';
import { optionsOf } from '../../declaration/pools.ts';
import { markBootTaintsFirst } from '../../maintenance/boot-taints.ts';
import { memoByIdentity } from '../../memo.ts';
import { combineBlocks, rolloutLimitsOf, type Block, type Blocks } from '../../reconcile/blocks.ts';
import { combine, nothing, placements, type Facts, type PlanningRule } from '../../reconcile/facts.ts';
import { apiServerDowngradeBlocker } from '../../upgrades/api-server-downgrade.ts';
import { upgradeDrains } from '../../upgrades/upgrade-drains.ts';
import { shouldRunComponent } from '../component-spec.ts';
import { someApiServerServes } from './api-servers.ts';
import { kubeletRegistration } from './kubelet-registration.ts';
import type { Placement } from './placement.ts';
import { rollOutByPool } from './pool-rollout.ts';
import { rollOut } from './rollout.ts';

/** Holds back the components that need an API server until one API server is healthy. */
export const waitForFirstApiServer: PlanningRule = (facts) => {
  const [first] = controlPlanes(facts.declaration);
  if (first === undefined || someApiServerServes(facts)) return nothing;
  const because = 'no API server is healthy yet';
  return {
    ...nothing,
    held: [{ gate: 'A-02', node: first.name, component: 'kube-apiserver', kind: 'no-api-server', because }],
  };
};

/**
 * Wraps a rule so that it does nothing while no API server is healthy, or while the declared version would downgrade the running API
 * servers to an older minor version (S-04).
 */
const afterFirstApiServer =
  (rule: PlanningRule): PlanningRule =>
  (facts) =>
    mayRollOutApiClients(facts) ? rule(facts) : nothing;

/** Cached, because four rules call this in each decision. */
const mayRollOutApiClients = memoByIdentity(
  (facts: Facts) => someApiServerServes(facts) && apiServerDowngradeBlocker(facts) === undefined,
);

/** Rolls out controller manager or scheduler, one control plane at a time. */
export const rollOutLeaderElected = (
  component: 'kube-controller-manager' | 'kube-scheduler',
  blocks: Blocks,
): PlanningRule =>
  afterFirstApiServer((facts) =>
    rollOut(placements(facts, component, controlPlanes(facts.declaration)), {
      atOnce: 1,
      ...rolloutLimitsOf(facts, blocks),
    }),
  );

/** a running instance is replaced only while all others are healthy, so that one of them can take over the leader lease. */
export const untilOtherInstancesAreHealthy: Block =
  (facts) =>
  ({ component, node: { name } }) => {
    const all = placements(facts, component, controlPlanes(facts.declaration));
    const down = all.find((one) => one.node.name !== name && one.condition !== 'healthy');
    return (
      down && {
        kind: 'other-unhealthy',
        because: `${component} on ${down.node.name} is not healthy, so no other instance may be stopped`,
        nodes: [down.node.name],
      }
    );
  };

/**
 * Rolls out kubelets. A node is drained first if the declaration requests a drain and no check in `blocks.drain` forbids it. A kubelet
 * whose Node object was deleted is restarted, so that it registers again.
 */
export const rollOutKubelets = (blocks: Blocks & { drain: Block[] }): PlanningRule =>
  afterFirstApiServer((facts) => {
    const { declaration } = facts;
    const all = placements(facts, 'kubelet', declaration.nodes);
    const atOnce = declaration.update_strategy.max_concurrent_updates;
    const contribution = combine([
      upgradeDrains(facts, { kubelets: all, blockReplacement: combineBlocks(facts, blocks.drain) }),
      rollOutByPool(declaration, all.filter(mayUpdate(facts)), { atOnce, ...rolloutLimitsOf(facts, blocks) }),
      kubeletRegistration(facts, all),
    ]);
    return markBootTaintsFirst(facts, contribution);
  });

/** Rolls out kube-proxy to the nodes that run it. */
export const rollOutKubeProxies = (blocks: Blocks): PlanningRule =>
  afterFirstApiServer((facts) => {
    const { declaration } = facts;
    const nodes = declaration.nodes.filter((node) => shouldRunComponent(declaration, node, 'kube-proxy'));
    const atOnce = declaration.update_strategy.max_concurrent_updates;
    return rollOutByPool(declaration, placements(facts, 'kube-proxy', nodes), {
      atOnce,
      ...rolloutLimitsOf(facts, blocks),
    });
  });

/** Without `in_place_update`, a healthy kubelet is not updated to a new spec. The original CKE behaves the same way. */
function mayUpdate({ declaration }: Facts): (one: Placement) => boolean {
  return (one) =>
    optionsOf(declaration, one.node).kubelet.in_place_update || one.drift === undefined || one.condition !== 'healthy';
}
