import { approvalFacts } from '../../../activities/approvals/approvals.ts';
import { containerLabels } from '../../../activities/components/container-labels.ts';
import { filesDigest, renderFiles } from '../../../activities/components/render-files.ts';
import { componentsOf } from '../../../cluster/components/component-spec.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { wantedSpec } from '../../../cluster/components/rollout/wanted-spec.ts';
import type { SpecCache } from '../spec-cache.ts';
import { convergedWorld } from '../model/create-world.ts';
import { parseInstalledSet } from '../model/file-sets.ts';
import type { FleetShape } from '../model/fleet.ts';
import { hostOf, newestDeclaration } from '../model/world.ts';
import { createSimulation, type Simulation } from '../simulation.ts';
import { fileActivities } from './activities.ts';
import { createCampaigns, type Campaigns } from './campaigns.ts';
import { checkDecryption } from './decryption.ts';
import { tickClusterUse } from './cluster-use.ts';
import { freshRotationState, firstKey, type RotationState } from './rotation-state.ts';
import { checkTrust } from './trust.ts';
import { modelVault } from './vault.ts';

/** A simulation that also models the certificates and keys in files, and the campaigns that rotate them. */
export interface RotationScene {
  simulation: Simulation;
  rotationState: RotationState;
  campaigns: Campaigns;
  /** Selects the mix of faults and declaration changes. */
  seed: number;
}

/** For 72 s, both the old and the new service account key verify tokens. A simulated token is used for only 60 s. */
const overlapHours = 0.02;

export async function createScene(input: {
  shape: FleetShape;
  seed: number;
  specCache: SpecCache;
}): Promise<RotationScene> {
  const world = convergedWorld(input);
  world.declarations = [withShortTokenOverlap(newestDeclaration(world))];
  world.records = { ...world.records, encryption: { generation: 1, settled: [`secretbox ${firstKey}`] } };
  world.files = 'simulated';
  const simulation = createSimulation({ world, specCache: input.specCache });
  const rotationState = freshRotationState(world.now);
  await installInitialFileSets(simulation, rotationState);
  simulation.hooks = {
    activities: (run) => fileActivities(simulation, rotationState, run),
    approvals: () => approvalFacts(rotationState.approvals, world.declarations.length, new Date(world.now * 1000)),
    onActivity: (activity) => rotationState.visibleTexts.push(JSON.stringify(activity)),
    onPlan: (plan) => rotationState.visibleTexts.push(JSON.stringify(plan)),
    check: () => {
      for (; rotationState.simulatedUntil < world.now; rotationState.simulatedUntil += 1)
        tickClusterUse(world, rotationState);
      checkDecryption(world, rotationState);
      checkTrust(world, rotationState);
    },
  };
  return { simulation, rotationState, campaigns: createCampaigns(simulation, rotationState), seed: input.seed };
}

const shortOverlapCache = new WeakMap<Declaration, Declaration>();

/** Always returns the same object for the same declaration, because specs are cached by the identity of that object. */
function withShortTokenOverlap(declaration: Declaration): Declaration {
  const known = shortOverlapCache.get(declaration) ?? {
    ...declaration,
    ca_rotation: { ...declaration.ca_rotation, token_overlap_hours: overlapHours },
  };
  shortOverlapCache.set(declaration, known);
  return known;
}

/** Gives every container the files that it would have been started with, and the matching labels. */
async function installInitialFileSets(simulation: Simulation, rotationState: RotationState): Promise<void> {
  const { world, specCache } = simulation;
  const vault = modelVault(simulation, rotationState, { epoch: 1, state: 'alive' });
  const declaration = newestDeclaration(world);
  for (const node of declaration.nodes)
    for (const component of componentsOf(declaration, node)) {
      const wanted = wantedSpec({ declaration, observation: world, node }, component);
      const container = hostOf(world, node.name).containers.get(component);
      if (wanted === undefined || container === undefined) continue;
      const spec = specCache.specOf(wanted);
      const rendered = await renderFiles({ cluster: declaration.name, node: node.name, spec, vault, rotations: [] });
      const manifest = { digest: filesDigest(spec), certificates: rendered.certificates };
      const by = { cluster: declaration.name, epoch: 1 };
      const set = parseInstalledSet({ component, root: spec.root, files: rendered.files, manifest, by });
      hostOf(world, node.name).fileSets.set(component, set);
      const labels = containerLabels({ mandate: { ...by, revision: 1 }, spec, certificates: rendered.certificates });
      Object.assign(container, { filesAtStart: set, spec: specCache.textOf(wanted), labels });
    }
}
