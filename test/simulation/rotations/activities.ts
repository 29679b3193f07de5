import type { EncryptionActivities, RotationActivities } from '../../../activities/contracts/campaigns.ts';
import type { StepActivities } from '../../../cluster/reconcile/step-activities.ts';
import { keyChangeActivities } from '../../../activities/encryption/key-change.ts';
import { rotationActivities } from '../../../activities/certificates/rotations.ts';
import { nodeFileActivities } from '../../../activities/components/node-files.ts';
import type { Run } from '../calls/calls.ts';
import { observe } from '../model/observe.ts';
import { hostOf } from '../model/world.ts';
import { modelFence, modelNodeLookup } from '../calls/deps.ts';
import type { Simulation } from '../simulation.ts';
import { modelDeclarations, modelStore } from './records.ts';
import { modelEtcdKeys, modelKubernetesOfCampaigns } from './secrets.ts';
import type { RotationState } from './rotation-state.ts';
import { modelVault } from './vault.ts';

export type CampaignActivities = RotationActivities & EncryptionActivities;

/** The real activities of campaigns (CA rotations and key changes), running against the model's Vault, records and API servers. */
export function modelCampaignActivities(
  simulation: Simulation,
  rotationState: RotationState,
  run: Run,
): CampaignActivities {
  const { world } = simulation;
  const emptyCredentials = { ca: '', certificate: '', privateKey: '' };
  const deps = {
    store: modelStore(simulation, rotationState, run),
    declarations: modelDeclarations(simulation),
    look: async () => observe(world, simulation.blindSpots),
    now: () => new Date(world.now * 1000),
    vault: modelVault(simulation, rotationState, run),
    kubernetes: modelKubernetesOfCampaigns(simulation, rotationState, run),
    etcd: modelEtcdKeys(simulation, rotationState),
    credentials: { etcd: async () => emptyCredentials, kubernetes: async () => emptyCredentials },
  };
  return { ...rotationActivities(deps), ...keyChangeActivities(deps) };
}

/**
 * File activities for simulations that check the contents of a node's files. `installFiles` is the real activity. `awaitCertificates` is
 * a fake: it does not wait, and records that the component has reloaded its certificates.
 */
export function fileActivities(
  simulation: Simulation,
  rotationState: RotationState,
  run: Run,
): Partial<StepActivities> {
  const { world, calls } = simulation;
  const [nodeLookup, fence] = [modelNodeLookup(simulation, run), modelFence(simulation)];
  const deps = {
    nodeLookup,
    fence,
    vault: modelVault(simulation, rotationState, run),
    store: modelStore(simulation, rotationState, run),
  };
  const { installFiles } = nodeFileActivities(deps);
  return {
    installFiles,
    awaitCertificates: async (mandate) => {
      const { node, component, containerId } = mandate;
      const host = hostOf(world, node);
      const certificates = await calls.read(host, () => host.fileSets.get(component)?.certificates ?? []);
      if (host.containers.get(component)?.id !== containerId) return;
      await fence.mayAct(mandate);
      const { takenUp = {} } = world.records;
      const taken = { ...takenUp[component], [node]: { containerId, certificates } };
      world.records = { ...world.records, takenUp: { ...takenUp, [component]: taken } };
    },
  };
}
