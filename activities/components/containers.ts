import { explainDrift } from '../../cluster/components/drift.ts';
import type { ComponentSpec } from '../../cluster/components/spec.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ComponentMandate } from '../../cluster/reconcile/mandates.ts';
import type { NodeActivities } from '../../cluster/reconcile/step-activities.ts';
import type { Fence } from '../fence.ts';
import type { InspectedContainer } from '../nodes/docker/container-calls.ts';
import type { NodeAccess, NodeLookup } from '../nodes/node-lookup.ts';
import { tryCniPrograms } from './cni-programs.ts';
import { containerLabels, readLabels } from './container-labels.ts';
import { removeObsoleteImage, previousImage } from './old-images.ts';
import { filesDigest } from './render-files.ts';
import { stopAndRemove } from './stop-and-remove.ts';

interface ContainerDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
}

type ContainerActivities = Pick<NodeActivities, 'replaceContainer' | 'startContainer' | 'stopContainer'>;

/**
 * Activities that replace, start and stop containers. A Docker request that arrives late from an earlier attempt has no effect (E-05).
 * A late removal names the old container's id, which is gone. A late creation fails because the container's fixed name is taken.
 */
export function containerActivities({ nodeLookup, fence }: ContainerDeps): ContainerActivities {
  return {
    async replaceContainer(mandate) {
      const nodeAccess = await nodeLookup.declared(mandate);
      await replaceContainer({ nodeAccess, fence, mandate });
    },

    async startContainer(mandate) {
      const { docker } = await nodeLookup.declared(mandate);
      await fence.mayAct(mandate);
      if ((await docker.start(mandate.containerId)) === 'gone') throw containerGoneError(mandate);
    },

    async stopContainer(mandate) {
      const { docker } = await nodeLookup.declaredOrDeparted(mandate);
      const found = await docker.inspect(mandate.containerId);
      if (found === undefined) return;
      requireOwnedAndNotNewer(mandate, found);
      await stopAndRemove({ docker, fence, mandate, containerId: found.id, seconds: 30 });
    },
  };
}

interface Replacement {
  nodeAccess: NodeAccess;
  fence: Fence;
  mandate: ComponentMandate & { containerId?: string };
  /** Called right before the old container is stopped; throws if it must keep running. */
  beforeStop?: (container: InspectedContainer) => Promise<void>;
}

/**
 * Stops and removes the container that the plan observed, then starts a new container with the wanted spec. If an earlier attempt has
 * already created the new container, a retry only starts it.
 */
export async function replaceContainer({ nodeAccess, fence, mandate, beforeStop }: Replacement): Promise<void> {
  const { docker } = nodeAccess;
  const spec = await nodeAccess.wanted(mandate.component);
  const existing = await docker.inspect(mandate.component);
  if (existing !== undefined && existing.id !== mandate.containerId && matchesSpec(spec, existing)) {
    await fence.mayAct(mandate);
    await docker.start(existing.id);
    return;
  }
  await pullImageIfMissing({ nodeAccess, fence, mandate });
  const cniPrograms =
    mandate.component === 'kubelet' ? await tryCniPrograms({ nodeAccess, fence, mandate }) : undefined;
  // The manifest lists the digest and the certificates of the component's files on the node.
  const readAndCheckManifest = async () => {
    const manifest = await nodeAccess.files.readManifest(spec);
    if (spec.component === 'kube-apiserver' && manifest?.digest !== filesDigest(spec)) throw staleFilesError(mandate);
    return manifest;
  };
  if (existing !== undefined) {
    requireOwnedAndNotNewer(mandate, existing);
    // Check the files before the old container is stopped, too, so that stale files don't leave the node without an API server.
    if (spec.component === 'kube-apiserver') await readAndCheckManifest();
    await beforeStop?.(existing);
    await stopAndRemove({ docker, fence, mandate, containerId: existing.id, seconds: spec.container.stop_seconds });
  }
  await fence.mayAct(mandate);
  const manifest = await readAndCheckManifest();
  const labels = containerLabels({
    mandate,
    spec,
    certificates: manifest?.certificates ?? [],
    previousImage: previousImage(existing, spec.container.image),
    cniPrograms,
  });
  const { id, outcome } = await docker.create({ name: spec.component, spec: spec.container, labels });
  if (outcome === 'exists') throw newerOperationError(mandate);
  await fence.mayAct(mandate);
  await docker.start(id);
  await removeObsoleteImage({ docker, fence, mandate, replaced: existing });
}

/**
 * Pulls the component's image if the node lacks it. Called before the old container is stopped, so the component keeps running during the
 * pull.
 */
async function pullImageIfMissing({ nodeAccess, fence, mandate }: Replacement): Promise<void> {
  const { image } = (await nodeAccess.wanted(mandate.component)).container;
  if (await nodeAccess.docker.hasImage(image)) return;
  await fence.mayAct(mandate);
  await nodeAccess.pull(image);
}

/** Whether a container was created from exactly this spec. */
export function matchesSpec(spec: ComponentSpec, { labels }: InspectedContainer): boolean {
  return explainDrift(spec, readLabels(labels).spec) === undefined;
}

/** Throws if the container was created by a newer operation or does not belong to this cluster. This enforces rule E-02 on the node. */
export function requireOwnedAndNotNewer(mandate: ComponentMandate, { labels }: InspectedContainer): void {
  const { epoch, cluster } = readLabels(labels);
  if (cluster !== mandate.cluster) throw foreignContainerError(mandate, cluster);
  if (epoch > mandate.epoch) throw newerOperationError(mandate);
}

/**
 * The error for files on the node that were rendered for a different spec. If the API server's container were created now, its label would
 * name Secret encryption keys that its files don't contain. Encryption key rotation relies on that label (C-05).
 */
function staleFilesError({ node, component }: ComponentMandate): CkeError {
  return new CkeError({
    code: 'StalePlan',
    message: `the files of ${component} on ${node} were rendered for a different spec: they will be installed again`,
    node,
    remedy: 'never',
  });
}

function newerOperationError({ node, component, epoch }: ComponentMandate): CkeError {
  return new CkeError({
    code: 'Fenced',
    message: `${component} on ${node} was created by a newer operation: it is left alone`,
    node,
    got: `epoch ${epoch}`,
    remedy: 'never',
  });
}

function foreignContainerError({ node, component, cluster }: ComponentMandate, found: string | undefined): CkeError {
  return new CkeError({
    code: 'PreflightFailed',
    message: `the container ${component} on ${node} is not ours: it is left alone`,
    node,
    got: found === undefined ? 'no label cke.cluster' : `cluster ${found}`,
    want: `cluster ${cluster}`,
    fix: `find out who owns the container, then on ${node}: docker rm -f ${component}`,
    remedy: 'never',
  });
}

export function containerGoneError({ node, component }: Pick<ComponentMandate, 'node' | 'component'>): CkeError {
  return new CkeError({
    code: 'StalePlan',
    message: `the container of ${component} on ${node} is gone: the node will be observed again`,
    node,
    remedy: 'never',
  });
}
