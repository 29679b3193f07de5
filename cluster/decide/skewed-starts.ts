import { versionOfImage } from '../declaration/image-reference.ts';
import { parseVersion } from '../declaration/versions.ts';
import type { Step } from '../steps/step.ts';
import { apiServerPlacements } from './api-servers.ts';
import { combine, imageOf, nothing, placements, type Contribution, type Facts, type Placement } from './facts.ts';
import { heldBy } from './rollout.ts';
import { componentVersionsIn, isOlderMinor, upgradedAfterApiServers } from './version-skew.ts';

/**
 * A stopped container is started with its old spec while its replacement has to wait. This function holds such a start back if the old
 * spec's version would leave an API server older than another component (S-02).
 */
export function withoutSkewedStarts(facts: Facts, steps: Step[]): Contribution {
  return combine(
    steps.map((step) => {
      if (step.kind !== 'start-component') return { ...nothing, steps: [step] };
      const names = new Set(step.targets.map(({ node }) => node));
      const nodes = facts.declaration.nodes.filter(({ name }) => names.has(name));
      const held = placements(facts, step.component, nodes)
        .filter(({ drift }) => drift !== undefined)
        .flatMap((one) => heldBy(one, whySkewed(facts, one)));
      const targets = step.targets.filter(({ node }) => !held.some((one) => one.node === node));
      return { ...nothing, steps: targets.length === 0 ? [] : [{ ...step, targets }], held };
    }),
  );
}

function whySkewed(facts: Facts, { component, container }: Placement): string | undefined {
  const version = versionOfImage(imageOf(facts, container));
  if (component === 'kube-apiserver') {
    const newer = componentVersionsIn(facts.observation, facts.readImage).find(
      (one) =>
        upgradedAfterApiServers.includes(one.component) && isOlderMinor(version, parseVersion(one.version ?? '')),
    );
    return newer && `its stopped container is older than ${newer.component} on ${newer.node}, and has to be recreated`;
  }
  if (!upgradedAfterApiServers.includes(component)) return undefined;
  const older = apiServerPlacements(facts).find((one) =>
    isOlderMinor(versionOfImage(imageOf(facts, one.container)), version),
  );
  return older && `${component} must not be newer than the API server on ${older.node.name}`;
}
