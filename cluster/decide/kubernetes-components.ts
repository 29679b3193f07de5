import { runs } from '../components/component-spec.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import { optionsOf } from '../declaration/pools.ts';
import { memoByIdentity } from '../memo.ts';
import { blockUntilApiServersAreUpgraded, blockUntilApiServersAreDone, someApiServerServes } from './api-servers.ts';
import { afterBootTaints } from './boot-taints.ts';
import {
  combine,
  nothing,
  placements,
  type Contribution,
  type Facts,
  type PhaseRule,
  type Placement,
} from './facts.ts';
import { kubeletRegistration } from './kubelet-registration.ts';
import { isHealthy } from './placement.ts';
import { blockUntilDrained, upgradeDrains } from './upgrade-drains.ts';
import { rollOutByPool } from './pool-rollout.ts';
import { rollOut, type RolloutLimits } from './rollout.ts';
import { whyNoWayBack } from './way-back.ts';

/** Holds back the components that need an API server until one API server serves. */
export const firstApiServer: PhaseRule = (facts) => {
  const [first] = controlPlanes(facts.declaration);
  if (first === undefined || someApiServerServes(facts)) return nothing;
  const because = 'no API server serves yet';
  return { ...nothing, held: [{ gate: 'A-02', node: first.name, component: 'kube-apiserver', because }] };
};

type Blocks = Required<Pick<RolloutLimits, 'blockReplacement' | 'blockNewSpec'>>;

/**
 * What holds back the components that are updated after the API servers; undefined while none of these components may be touched. Cached,
 * because four rules ask for it in each decision.
 */
const blocksOf = memoByIdentity((facts: Facts): Blocks | undefined => {
  if (!someApiServerServes(facts) || whyNoWayBack(facts)) return undefined;
  return {
    blockReplacement: blockUntilApiServersAreDone(facts),
    blockNewSpec: blockUntilApiServersAreUpgraded(facts),
  };
});

/** Makes the rule for a component that is updated after the API servers. */
const afterApiServers =
  (rule: (facts: Facts, blocks: Blocks) => Contribution): PhaseRule =>
  (facts) => {
    const blocks = blocksOf(facts);
    return blocks === undefined ? nothing : rule(facts, blocks);
  };

/** One instance holds the leader lease, so a running instance is replaced only while all others run. */
export const leaderElected = (component: 'kube-controller-manager' | 'kube-scheduler'): PhaseRule =>
  afterApiServers((facts, { blockReplacement, blockNewSpec }) => {
    const all = placements(facts, component, controlPlanes(facts.declaration));
    const whileDown: Blocks['blockReplacement'] = ({ node: { name } }) => {
      const down = all.find((one) => one.node.name !== name && !isHealthy(one));
      return down && `${component} on ${down.node.name} does not run, and no other is stopped meanwhile`;
    };
    return rollOut(all, {
      atOnce: 1,
      blockNewSpec,
      blockReplacement: (one) => blockReplacement(one) ?? whileDown(one),
    });
  });

/**
 * Rolls out kubelets, and drains their nodes first if the declaration asks for that. A kubelet whose Node object is gone is restarted, to
 * register again.
 */
export const kubelets: PhaseRule = afterApiServers((facts, { blockReplacement, blockNewSpec }) => {
  const { declaration } = facts;
  const all = placements(facts, 'kubelet', declaration.nodes);
  const undrained = blockUntilDrained(facts);
  const contribution = combine([
    upgradeDrains(facts, { kubelets: all, blockReplacement }),
    rollOutByPool(declaration, all.filter(mayUpdate(facts)), {
      atOnce: declaration.update_strategy.max_concurrent_updates,
      blockReplacement: (one) => blockReplacement(one) ?? undrained(one),
      blockNewSpec,
    }),
    kubeletRegistration(facts, all),
  ]);
  return afterBootTaints(facts, contribution);
});

export const kubeProxies: PhaseRule = afterApiServers((facts, blocks) => {
  const { declaration } = facts;
  const nodes = declaration.nodes.filter((node) => runs(declaration, node, 'kube-proxy'));
  const atOnce = declaration.update_strategy.max_concurrent_updates;
  return rollOutByPool(declaration, placements(facts, 'kube-proxy', nodes), { atOnce, ...blocks });
});

/** Without `in_place_update` a running kubelet keeps its spec, as under CKE. */
function mayUpdate({ declaration }: Facts): (one: Placement) => boolean {
  return (one) =>
    optionsOf(declaration, one.node).kubelet.in_place_update || one.drift === undefined || !isHealthy(one);
}
