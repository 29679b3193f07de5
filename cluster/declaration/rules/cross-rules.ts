import type { RawNode, DeclarationParts } from '../declaration.ts';
import { flagOf } from '../extra-args.ts';
import { versionOfImage } from '../image-reference.ts';
import { imageNames } from '../images.ts';
import { resolveImages, resolvedImageFinding } from '../parse/resolved-images.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { declarationSchema } from '../schema/schema.ts';
import type { DeclarationInput } from '../schema/schema.ts';
import { etcdMinors } from '../versions/etcd-minors.ts';
import { minorsUpTo } from '../versions/versions.ts';
import { nodeIdentityProblems } from './identity-rules.ts';
import { networkProblems } from './network-rules.ts';
import { podNetworkProblems } from './pod-network-rules.ts';
import { poolProblems } from './pool-rules.ts';
import { unsupportedSettingProblems } from './unsupported-settings.ts';

/**
 * Checks the rules that involve several fields. The valid fields are checked even if other fields are invalid, so that all problems are
 * reported at once.
 */
export function crossFieldProblems(root: Record<string, unknown>): Problem[] {
  const parts = {
    fields: validFields(root),
    declaredFields: Object.keys(root),
    nodes: rawNodes(root['nodes']),
    poolNames: asList(root['pools']).flatMap((pool) => asString(field(pool, 'name')) ?? []),
  };
  return [
    ...nodeIdentityProblems(parts),
    ...poolProblems(parts),
    ...networkProblems(parts),
    ...podNetworkProblems(parts),
    ...imageProblems(parts),
    ...removedEtcdFlags(parts),
    ...unsupportedSettingProblems(parts),
  ];
}

function validFields(root: Record<string, unknown>): Partial<DeclarationInput> {
  const valid = Object.entries(declarationSchema.shape).flatMap(([name, schema]) => {
    const { success, data } = schema.safeParse(root[name]);
    return success && data !== undefined ? [[name, data] as const] : [];
  });
  return Object.fromEntries(valid);
}

function rawNodes(nodes: unknown): RawNode[] {
  return asList(nodes).map((node, index) => {
    const controlPlane = field(node, 'control_plane') ?? false;
    return {
      index,
      address: asString(field(node, 'address')),
      hostname: asString(field(node, 'hostname')),
      hostKey: asString(field(field(node, 'ssh'), 'host_key')),
      pool: asString(field(node, 'pool')),
      controlPlane: typeof controlPlane === 'boolean' ? controlPlane : 'unclear',
    };
  });
}

function asList(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Object.getOwnPropertyDescriptor(value, name)?.value : undefined;
}

function asString(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

/** Checks that images match the declared Kubernetes version, and have a digest if `require_digests` is set. Rule D-09. */
function imageProblems({
  fields: { kubernetes_version, images, secrets_encryption, network = 'none' },
}: DeclarationParts): Problem[] {
  if (kubernetes_version === undefined || images === undefined) return [];
  const resolved = resolveImages(kubernetes_version, images, { network });
  const context = { kubernetesVersion: kubernetes_version, requireDigests: images.require_digests };
  const used = imageNames.filter((name) => name !== 'vault-kms' || secrets_encryption?.provider === 'kms');
  return used.flatMap((name) => {
    const image = resolved[name];
    const finding = image && resolvedImageFinding(name, image, context);
    return finding ? [problemAt(['images', name], image, finding)] : [];
  });
}

/** Reports flags that the declared etcd version no longer has. With such a flag, the members would crash one after another (D-11). */
function removedEtcdFlags({ fields: { kubernetes_version, images, options } }: DeclarationParts): Problem[] {
  if (kubernetes_version === undefined || images === undefined || options === undefined) return [];
  const minorsUpToDeclared = minorsUpTo(etcdMinors, versionOfImage(resolveImages(kubernetes_version, images).etcd));
  return options.etcd.extra_args.flatMap((entry, index) => {
    const flag = flagOf(entry)?.name ?? '';
    return minorsUpToDeclared.flatMap(([minor, { removedFlags }]) => {
      const want = removedFlags.get(flag);
      if (want === undefined) return [];
      const hint = `etcd ${minor} has removed --${flag}: etcd would not start with this flag`;
      return [problemAt(['options', 'etcd', 'extra_args', index], entry, { code: 'removed-flag', want, hint })];
    });
  });
}
