import { z } from 'zod';
import { etcdMinors } from '../versions/etcd-minors.ts';
import { withRule, withPathRule, duplicateFindings, strict, vaultEntryNameSchema } from './field.ts';
import {
  imageFinding,
  mirrorFinding,
  parseImageReference,
  registryFinding,
  versionOfImage,
} from '../image-reference.ts';
import type { Finding } from '../problems/problem.ts';
import { compareVersions, minorOf, parseVersion } from '../versions/versions.ts';

const supportedEtcdVersionsText = Object.entries(etcdMinors)
  .map(([minor, { firstTrusted }]) => `${minor} from ${firstTrusted} on`)
  .join(', or ');

const image = withRule(z.string(), imageFinding).exactOptional();

/** An image that needs a tag even if it has a digest, because the rules against downgrades and skipped minors compare versions. */
const taggedImage = withRule(image, (text) =>
  text === undefined || parseImageReference(text)?.tag !== undefined ? undefined : tagMissing,
);

const tagMissing: Finding = {
  code: 'image-version',
  want: 'a tag with the version, in addition to the digest: name:v1.34.4@sha256:…',
  hint: 'a downgrade cannot be detected from a digest alone',
};

/** Schema of `images`: overrides for individual images, and a registry mirror for all images without an override. */
export const imagesSchema = strict({
  registry_mirror: withRule(z.string(), mirrorFinding)
    .exactOptional()
    .describe('`host[:port][/path]` of a mirror. It replaces the registry in every image that has no override.'),
  require_digests: z.boolean().default(false).describe('Whether every image must be pinned by its digest.'),
  etcd: withRule(taggedImage, etcdFinding).describe(`etcd: ${supportedEtcdVersionsText}.`),
  rivers: image.describe('HAProxy, for rivers and etcd-rivers.'),
  'kube-apiserver': taggedImage.describe('kube-apiserver.'),
  'kube-controller-manager': taggedImage.describe('kube-controller-manager.'),
  'kube-scheduler': taggedImage.describe('kube-scheduler.'),
  'kube-proxy': taggedImage.describe('kube-proxy.'),
  kubelet: taggedImage.describe('kubelet.'),
  coredns: image.describe('CoreDNS, the DNS of the cluster.'),
  unbound: image.describe(
    'Unbound, the DNS cache of each node. The image must contain `sh`, `unbound-control` and `unbound-checkconf`.',
  ),
  'unbound-exporter': image.describe(
    'Unbound metrics exporter for `dns_exporter`. It must support the flag `-web.reuse-port`, as Cybozu’s build does.',
  ),
  'vault-kms': image.describe(
    'vault-kubernetes-kms, used with the encryption provider `kms`. The version must support certificate login to Vault.',
  ),
  'cni-plugins': image.describe(
    'Image that contains `sh`, and CNI plug-ins in /opt/cni/bin. Plug-ins that a node lacks are copied from this image. If ' +
      '`require_digests` is set, the default image is not used, so plug-ins are copied only if this field is set.',
  ),
  flannel: image.describe('flanneld, used with `network: flannel`.'),
  pause: image.describe(
    'The sandbox image of pods. `nodes prepare` writes it into containerd’s configuration. ' +
      'The default is used only with `registry_mirror` and `defaults: 3`; otherwise the container runtime keeps its own.',
  ),
});

/** `private_registries`: the registries that need a login, and the Vault entry that holds each login. */
export const privateRegistriesSchema = withPathRule(
  z
    .array(
      strict({
        host: withRule(z.string(), registryFinding).describe(
          '`host[:port]` of the registry, as in the names of images; `docker.io` for Docker Hub.',
        ),
        credentials_secret: vaultEntryNameSchema().describe(
          'Name of the entry that holds `USERNAME:PASSWORD`, within the secret `registries` in the cluster’s Vault KV.',
        ),
      }),
    )
    .max(50),
  (registries) => duplicateFindings(registries, 'host', duplicateRegistry),
);

const duplicateRegistry: Finding = { code: 'duplicate', want: 'each registry once', hint: 'a registry has one login' };

function etcdFinding(text: string | undefined): Finding | undefined {
  const version = versionOfImage(text);
  if (version === undefined) return undefined;
  const first = parseVersion(etcdMinors[minorOf(version)]?.firstTrusted ?? '');
  if (first !== undefined && compareVersions(version, first) >= 0) return undefined;
  const hint =
    'older versions are insecure: watches can bypass authorisation, and unauthorised clients can exhaust etcd. Newer minor ' +
    'versions are not tested with the rules that protect etcd’s data';
  return { code: 'etcd-version', want: supportedEtcdVersionsText, hint };
}
