import type { Addon } from './addons.ts';
import type { Declaration } from './declaration.ts';
import { mirrored } from './image-reference.ts';
import type { CniConfFile } from './service-options.ts';

/**
 * The CNI configuration of `network: flannel`. The program `flannel` takes the node's pod CIDR and the MTU from flanneld. `bridge` and
 * `host-local` are its defaults; they are named so that they are installed with it. `forceAddress` replaces the address that the bridge
 * still has if the node was in a cluster before.
 */
export const flannelCniFile: CniConfFile = {
  name: '10-flannel.conflist',
  content: `${JSON.stringify(
    {
      name: 'cbr0',
      cniVersion: '0.3.1',
      plugins: [
        {
          type: 'flannel',
          delegate: { type: 'bridge', hairpinMode: true, isDefaultGateway: true, forceAddress: true },
          ipam: { type: 'host-local' },
        },
        { type: 'portmap', capabilities: { portMappings: true } },
      ],
    },
    null,
    2,
  )}\n`,
};

const calicoVersion = 'v3.32.1';

/** The manifest of `network: calico`. */
export const calicoManifest = {
  source: `https://raw.githubusercontent.com/projectcalico/calico/${calicoVersion}/manifests/calico.yaml`,
  sha256: 'a1df919d9721cf667accdc3e72848911b0cb25cfab7d2478ad0c996302c95744',
};

const calicoImages = ['cni', 'node', 'kube-controllers'].map((name) => `quay.io/calico/${name}:${calicoVersion}`);

/**
 * Adds the add-on of `network: calico` to the declared add-ons. A declared add-on named `calico` takes the place of the pinned manifest,
 * for example with a local copy.
 */
export function withCalico(addons: readonly Addon[], mirror: string | undefined): Addon[] {
  const calico = addons.find(({ name }) => name === 'calico') ?? { name: 'calico', ...calicoManifest, images: {} };
  const mirroredImages =
    mirror === undefined || calico.sha256 !== calicoManifest.sha256
      ? {}
      : Object.fromEntries(calicoImages.map((image) => [image, mirrored(image, mirror)]));
  return [{ ...calico, images: { ...mirroredImages, ...calico.images } }, ...addons.filter((one) => one !== calico)];
}

/** The add-ons to install. That of `network: calico` is told the pod subnet, which Calico by itself reads only from kubeadm and RKE. */
export function addonsToInstall({ addons, network, pod_subnet }: Declaration): Addon[] {
  if (network !== 'calico' || pod_subnet === undefined) return addons;
  // By default Calico takes the first interface that it finds, which is wrong on some nodes with two networks.
  const variables = { CALICO_IPV4POOL_CIDR: pod_subnet, IP_AUTODETECTION_METHOD: 'kubernetes-internal-ip' };
  return addons.map((addon) =>
    addon.name === 'calico' ? { ...addon, environment: { 'calico-node': variables } } : addon,
  );
}
