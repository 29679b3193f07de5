import { ownEntry } from './mapping.ts';

/** Third-party manifests that belong to a cluster. They are fetched when the declaration is applied, and pinned by their SHA-256. */
export interface Addon {
  name: string;
  /** `https://…` (or `http://…`), or a file on the machine that runs `cke-client apply`. */
  source: string;
  /** SHA-256 of the manifests, in hexadecimal digits. */
  sha256: string;
  /** Maps an image in the manifests to the image that replaces it. */
  images: Record<string, string>;
  /** Environment variables that are set in the manifests' containers, by container name. Set only by `addonsToInstall`. */
  environment?: Record<string, Record<string, string>>;
}

/** Default sources of well-known add-ons. */
export const knownAddons: Readonly<Record<string, string>> = {
  flannel: 'https://github.com/flannel-io/flannel/releases/download/v0.27.0/kube-flannel.yml',
  calico: 'https://raw.githubusercontent.com/projectcalico/calico/v3.30.0/manifests/calico.yaml',
  contour: 'https://raw.githubusercontent.com/projectcontour/contour/v1.33.6/examples/render/contour.yaml',
  'metrics-server': 'https://github.com/kubernetes-sigs/metrics-server/releases/download/v0.8.0/components.yaml',
};

/** Add-ons whose upstream projects are retired. A declaration that uses one stays valid, but gets a warning. */
const retiredAddons: Readonly<Record<string, string>> = {
  'ingress-nginx':
    'https://raw.githubusercontent.com/kubernetes/ingress-nginx/controller-v1.13.0/deploy/static/provider/baremetal/deploy.yaml',
};

/** Source of a declared add-on; undefined when the add-on has neither a declared nor a default source. */
export function addonSource({ name, source }: { name: string; source?: string }): string | undefined {
  return source ?? ownEntry(knownAddons, name) ?? ownEntry(retiredAddons, name);
}

export function isRetiredAddon({ name, source }: Pick<Addon, 'name' | 'source'>): boolean {
  return retiredAddons[name] !== undefined && source === retiredAddons[name];
}
