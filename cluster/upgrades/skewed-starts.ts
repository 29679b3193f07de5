import { apiServerPlacements } from '../components/rollout/api-servers.ts';
import { isRunning } from '../components/rollout/placement.ts';
import type { Placement } from '../components/rollout/placement.ts';
import { holdBackIf } from '../components/rollout/rollout.ts';
import { versionOfImage } from '../declaration/image-reference.ts';
import { minorOf, parseVersion } from '../declaration/versions/versions.ts';
import {
  combine,
  imageOf,
  nothing,
  placements,
  type Contribution,
  type Facts,
  type Reason,
} from '../reconcile/facts.ts';
import type { Step } from '../reconcile/step.ts';
import { componentVersionsIn, isOlderMinor, upgradedAfterApiServers } from './version-skew.ts';

const kubernetesComponents = ['kube-apiserver', ...upgradedAfterApiServers];

/**
 * A stopped container is started with its old spec while its replacement has to wait. This function holds such a start back if it would
 * make a component newer than an API server (S-02).
 */
export function withoutSkewedStarts(facts: Facts, steps: Step[]): Contribution {
  return combine(
    steps.map((step) => {
      if (step.kind !== 'start-component' || !kubernetesComponents.includes(step.component))
        return { ...nothing, steps: [step] };
      const names = new Set(step.targets.map(({ node }) => node));
      const nodes = facts.declaration.nodes.filter(({ name }) => names.has(name));
      const whySkewed = step.component === 'kube-apiserver' ? whyApiServerIsTooOld(facts) : whyComponentIsTooNew(facts);
      const held = placements(facts, step.component, nodes).flatMap((one) =>
        holdBackIf(one, one.drift === undefined ? undefined : whySkewed(one)),
      );
      for (const { node } of held) names.delete(node);
      const targets = step.targets.filter(({ node }) => names.has(node));
      return { ...nothing, steps: targets.length === 0 ? [] : [{ ...step, targets }], held };
    }),
  );
}

const versionOf = (facts: Facts, { container }: Placement) => versionOfImage(imageOf(facts, container));

/**
 * Why a stopped API server must stay stopped: another component has a newer minor version. This applies only while a newer API server
 * runs, because an outage of the API is worse than the version skew.
 */
const whyApiServerIsTooOld = (facts: Facts) => (server: Placement) => {
  const version = versionOf(facts, server);
  const hasNewerPeer = apiServerPlacements(facts).some(
    (one) => isRunning(one.condition) && one.condition !== 'failing' && isOlderMinor(version, versionOf(facts, one)),
  );
  if (version === undefined || !hasNewerPeer) return undefined;
  const newer = componentVersionsIn(facts.observation, facts.readImage).find(
    (one) => upgradedAfterApiServers.includes(one.component) && isOlderMinor(version, parseVersion(one.version ?? '')),
  );
  return (
    newer && {
      kind: 'skew',
      because: `its version ${minorOf(version)} is older than ${newer.component} ${newer.version} on ${newer.node}, so it stays stopped until it is upgraded`,
      nodes: [newer.node],
    }
  );
};

/** Why a stopped component must stay stopped: it has a newer minor version than an API server that runs or will be started. */
function whyComponentIsTooNew(facts: Facts): (one: Placement) => Reason | undefined {
  const servers = apiServerPlacements(facts)
    .filter((one) => one.condition !== 'stopped' || whyApiServerIsTooOld(facts)(one) === undefined)
    .map((one) => ({ node: one.node.name, version: versionOf(facts, one) }));
  return (one) => {
    const version = versionOf(facts, one);
    const older = servers.find((server) => isOlderMinor(server.version, version));
    return (
      older && {
        kind: 'older-api-server',
        because: `${one.component} must not be newer than the API server on ${older.node}`,
        nodes: [older.node],
      }
    );
  };
}
