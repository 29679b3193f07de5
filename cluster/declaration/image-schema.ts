import { z } from 'zod';
import { etcdMinors } from './etcd-minors.ts';
import { checked, placed, repeated, strict, vaultEntry } from './field.ts';
import {
  imageFinding,
  mirrorFinding,
  parseImageReference,
  registryFinding,
  versionOfImage,
} from './image-reference.ts';
import type { Finding } from './problem.ts';
import { compareVersions, minorOf, parseVersion } from './versions.ts';

const trustedEtcd = Object.entries(etcdMinors)
  .map(([minor, { firstTrusted }]) => `${minor} from ${firstTrusted} on`)
  .join(', or ');

const image = checked(z.string(), imageFinding).exactOptional();

/** An image that needs a tag even if it has a digest, because the rules against downgrades and skipped minors compare versions. */
const versioned = checked(image, (text) =>
  text === undefined || parseImageReference(text)?.tag !== undefined ? undefined : tagMissing,
);

const tagMissing: Finding = {
  code: 'image-version',
  want: 'a tag with the version, beside the digest: name:v1.34.4@sha256:…',
  hint: 'a digest alone does not tell whether it is a downgrade',
};

/** `images`: overrides of single images, a mirror for the others. */
export const imagesSchema = strict({
  registry_mirror: checked(z.string(), mirrorFinding)
    .exactOptional()
    .describe('`host[:port][/path]` that takes the place of the registry in every image without an override.'),
  require_digests: z.boolean().default(false).describe('Whether every image must be pinned by its digest.'),
  etcd: checked(versioned, etcdFinding).describe(`etcd: ${trustedEtcd}.`),
  rivers: image.describe('HAProxy, for rivers and etcd-rivers.'),
  'kube-apiserver': versioned.describe('kube-apiserver.'),
  'kube-controller-manager': versioned.describe('kube-controller-manager.'),
  'kube-scheduler': versioned.describe('kube-scheduler.'),
  'kube-proxy': versioned.describe('kube-proxy.'),
  kubelet: versioned.describe('kubelet.'),
  coredns: image.describe('CoreDNS, the DNS of the cluster.'),
  unbound: image.describe('Unbound, the DNS cache of each node; with `sh`, `unbound-control` and `unbound-checkconf`.'),
  'unbound-exporter': image.describe('Exporter for `dns_exporter`; Cybozu’s, for its flag `-web.reuse-port`.'),
  'vault-kms': image.describe('vault-kubernetes-kms, a version that logs in by certificate; for the provider `kms`.'),
  'cni-plugins': image.describe(
    'CNI plug-ins in /opt/cni/bin, with `sh`: those that a node lacks are copied from there. Used with `require_digests` only when it is named here.',
  ),
});

/** `private_registries`: the registries that need a login, and where each login is in Vault. */
export const privateRegistriesSchema = placed(
  z
    .array(
      strict({
        host: checked(z.string(), registryFinding).describe(
          '`host[:port]` of the registry, as in the names of images; `docker.io` for Docker Hub.',
        ),
        credentials_secret: vaultEntry().describe(
          'Entry of the secret `registries` in the cluster’s Vault KV that holds `USERNAME:PASSWORD`.',
        ),
      }),
    )
    .max(50),
  (registries) => repeated(registries, 'host', twice),
);

const twice: Finding = { code: 'duplicate', want: 'each registry once', hint: 'a registry has one login' };

function etcdFinding(text: string | undefined): Finding | undefined {
  const version = versionOfImage(text);
  if (version === undefined) return undefined;
  const first = parseVersion(etcdMinors[minorOf(version)]?.firstTrusted ?? '');
  if (first !== undefined && compareVersions(version, first) >= 0) return undefined;
  const hint =
    'older versions are insecure: watches can bypass authorisation, and unauthorised clients can exhaust etcd. Newer minors are not tested with the rules that protect etcd’s data';
  return { code: 'etcd-version', want: trustedEtcd, hint };
}
