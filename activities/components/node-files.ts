import { lifetimesOf, whyRenew, type ReissueOrder } from '../../cluster/certificates/expiry.ts';
import { componentsOf } from '../../cluster/components/component-spec.ts';
import { componentInfo, type Component } from '../../cluster/components/component.ts';
import { cniConfiguration } from '../../cluster/components/specs/cni.ts';
import {
  criSocketOf,
  declaredCgroupDriver,
  withCgroupDriver,
  withResolvConf,
} from '../../cluster/components/specs/kubelet-config.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { optionsOf } from '../../cluster/declaration/pools.ts';
import { CkeError } from '../../cluster/errors.ts';
import { cgroupDriverConflict, containerdConfigOf, runtimeOf } from '../../cluster/nodes/needs/cgroup-driver.ts';
import { cgroupDriverOf } from '../../cluster/nodes/needs/containerd-config.ts';
import type { CgroupDriver } from '../../cluster/nodes/needs/facts.ts';
import type { NodeActivities } from '../../cluster/reconcile/step-activities.ts';
import type { ImageActivities } from '../contracts/operations.ts';
import type { Fence } from '../fence.ts';
import type { ListedContainer } from '../nodes/docker/container-calls.ts';
import type { Manifest } from '../nodes/files/file-set.ts';
import type { NodeAccess, NodeLookup } from '../nodes/node-lookup.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';
import { ensureCniPrograms, tryCniPrograms } from './cni-programs.ts';
import { readLabels } from './container-labels.ts';
import { digestOf, filesDigest, renderFiles } from './render-files.ts';

interface FileDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  vault: Vault;
  store: Pick<Store, 'records' | 'rotations'>;
}

type FileActivities = Pick<
  NodeActivities,
  'checkNode' | 'pullImages' | 'createFileContainer' | 'installFiles' | 'installCniConfiguration'
>;

/**
 * Activities that prepare a node for its components. They check the node, pull images, create the file container, and
 * install the components' files.
 */
export function nodeFileActivities({ nodeLookup, fence, vault, store }: FileDeps): FileActivities {
  return {
    async checkNode(mandate) {
      const nodeAccess = await nodeLookup.declared(mandate);
      const containers = await nodeAccess.docker.list();
      const foreignContainers = containers.filter(({ labels }) => readLabels(labels).cluster !== mandate.cluster);
      if (foreignContainers.length > 0)
        throw preflightFailedError(
          mandate.node,
          foreignContainers.map(describeForeignContainer),
          'remove these containers if nobody needs them, or declare another machine',
        );
      if (containers.length > 0) return;
      await fence.mayAct(mandate);
      const problems = await nodeAccess.preflight();
      if (problems.length > 0)
        throw preflightFailedError(
          mandate.node,
          problems,
          `run these as root on ${mandate.node}, or: cke-client nodes prepare cluster.yaml ${mandate.node}`,
        );
    },

    async pullImages(mandate) {
      const { docker, pull, declaration, node } = await nodeLookup.declared(mandate);
      const images = imagesOf(declaration, ['rivers', ...componentsOf(declaration, node)]);
      await pullMissing({ docker, pull, images, mayPull: () => fence.mayAct(mandate) });
    },

    async createFileContainer(mandate) {
      const { files } = await nodeLookup.declared(mandate);
      await fence.mayAct(mandate);
      await files.prepare();
    },

    async installFiles(mandate) {
      const nodeAccess = await nodeLookup.declared(mandate);
      const { files, wanted, declaration } = nodeAccess;
      const spec = await wanted(mandate.component);
      const isKubelet = mandate.component === 'kubelet';
      // Reading the driver runs a container.
      if (isKubelet) await fence.mayAct(mandate);
      const driver = isKubelet ? await detectCgroupDriver(nodeAccess) : undefined;
      // The digest covers the driver, so that files that were installed for another driver are replaced.
      const digest = filesDigest({ ...spec, files: withCgroupDriver(spec.files, driver) });
      const rotations = await store.rotations.list(mandate.cluster);
      const installed = await files.readManifest(spec);
      if (installed?.digest === digest && needsNoRenewal(installed, { declaration, mandate, rotations })) {
        const damage = await files.damage();
        if (damage.every(({ set }) => set !== spec.component)) return;
      }
      await fence.mayAct(mandate);
      const fileSpecs = isKubelet
        ? withCgroupDriver(withResolvConf(spec, await files.resolvConf()), driver)
        : spec.files;
      const rendered = await renderFiles({
        cluster: mandate.cluster,
        node: mandate.node,
        spec: { ...spec, files: fileSpecs },
        vault,
        rotations,
      });
      await fence.mayAct(mandate);
      await files.installFileSet({
        component: spec.component,
        root: spec.root,
        files: rendered.files,
        manifest: { digest, certificates: rendered.certificates },
        by: mandate,
      });
    },

    async installCniConfiguration(mandate) {
      const nodeAccess = await nodeLookup.declared(mandate);
      const { files, declaration, node } = nodeAccess;
      const configuration = cniConfiguration({ declaration, node, podCidr: mandate.podCidr });
      if (configuration === undefined) return ensureCniPrograms({ nodeAccess, fence, mandate });
      await tryCniPrograms({ nodeAccess, fence, mandate });
      await fence.mayAct(mandate);
      const file = { path: configuration.path, mode: '0644' as const, bytes: Buffer.from(configuration.text) };
      const manifest = { digest: digestOf(configuration.text), certificates: [] };
      await files.installFileSet({ component: 'cni', root: '/etc/cni/net.d', files: [file], manifest, by: mandate });
      await store.records.putCniConfiguration(mandate.cluster, mandate.node, configuration.text, mandate);
    },
  };
}

/**
 * The cgroup driver of the node's containerd; undefined if a driver is declared, or if the node has another runtime.
 * @throws CkeError PreflightFailed if a kubelet with the declared driver could run no pod
 */
async function detectCgroupDriver({ declaration, node, files }: NodeAccess): Promise<CgroupDriver | undefined> {
  const { kubelet } = optionsOf(declaration, node);
  if (runtimeOf(criSocketOf(kubelet)) !== 'containerd') return undefined;
  const runtime = await files.runtime();
  const declared = declaredCgroupDriver(kubelet);
  const conflict = cgroupDriverConflict(runtime, { declared, node: node.name });
  if (conflict !== undefined)
    throw new CkeError({
      code: 'PreflightFailed',
      message: `the kubelet on ${node.name} would have the cgroup driver ${declared}, which its containerd does not use: the kubelet is left alone`,
      node: node.name,
      ...conflict,
      remedy: 'never',
    });
  const config = containerdConfigOf(runtime);
  return declared === undefined && config !== undefined ? cgroupDriverOf(config) : undefined;
}

/** The activity that pulls images in advance. It does not touch running containers, so it needs no fencing epoch. */
export function imageActivities({ nodeLookup }: Pick<FileDeps, 'nodeLookup'>): ImageActivities {
  return {
    async bringImages({ cluster, revision, node: name, images }) {
      const { docker, pull, declaration, node } = await nodeLookup.declared({
        cluster,
        revision,
        node: name,
        epoch: 0,
      });
      const wanted = imagesOf({ images }, ['rivers', ...componentsOf(declaration, node)]);
      return { pulled: await pullMissing({ docker, pull, images: wanted }) };
    },
  };
}

interface PullInput {
  docker: NodeAccess['docker'];
  pull: NodeAccess['pull'];
  images: string[];
  /** Called before each pull; throws if the pull is no longer allowed. */
  mayPull?: () => Promise<void>;
}

/** Pulls missing images, and returns their number. */
async function pullMissing({ docker, pull, images, mayPull }: PullInput): Promise<number> {
  let pulled = 0;
  for (const image of images) {
    if (await docker.hasImage(image)) continue;
    await mayPull?.();
    await pull(image);
    pulled += 1;
  }
  return pulled;
}

function imagesOf({ images }: Pick<Declaration, 'images'>, components: Component[]): string[] {
  return [...new Set(components.map((component) => images[componentInfo[component].image]))];
}

interface FreshnessInput {
  declaration: Declaration;
  mandate: { node: string };
  rotations: ReissueOrder[];
}

/** Whether the installed certificates need no renewal (rule C-03). An interrupted attempt of the activity may have renewed them already. */
function needsNoRenewal(
  { certificates }: Manifest,
  { declaration, mandate: { node }, rotations }: FreshnessInput,
): boolean {
  const at = new Date().toISOString();
  return whyRenew({ certificates, node, at, rotations, ...lifetimesOf(declaration) }) === undefined;
}

function describeForeignContainer({ name, image, labels }: ListedContainer): string {
  const { cluster } = readLabels(labels);
  return `there is a container ${name} (${image}) of ${cluster === undefined ? 'somebody else' : `cluster ${cluster}`}`;
}

function preflightFailedError(node: string, problems: string[], fix: string): CkeError {
  return new CkeError({
    code: 'PreflightFailed',
    message: [`${node} is not fit for Kubernetes yet:`, ...problems].join('\n      '),
    node,
    fix: `${fix}; then: cke-client reconcile`,
    remedy: 'never',
  });
}
