import { describe, expect, test } from 'vitest';
import { defaultImages } from '../images.ts';
import { document } from '../testing/minimal.ts';
import { defaultKubernetesVersion, legacyKubernetesVersion } from '../versions/minors.ts';
import { parseAcceptedDeclaration, parseDeclaration } from './parse.ts';
import type { VersionsInForce } from './parse.ts';

const kubernetesVersion = defaultKubernetesVersion;
const { etcd } = defaultImages(kubernetesVersion);
/** The etcd version stored with the cluster, as if an earlier release had paired this Kubernetes version with an older etcd. */
const storedEtcdTag = 'v3.6.16';

/** Returns the etcd image that `reconcile` would deploy, and checks that `plan` compares against the same image. */
function etcdImageOf(text: string, versions: VersionsInForce = { kubernetesVersion, etcd: storedEtcdTag }): string {
  const stored = parseAcceptedDeclaration({ text, ...versions });
  const submitted = parseDeclaration(text, versions);
  if (stored.outcome !== 'opened' || submitted.outcome !== 'accepted')
    return expect.fail('the declaration was refused');
  expect(submitted.declaration.images.etcd).toBe(stored.declaration.images.etcd);
  return stored.declaration.images.etcd;
}

describe('when a new release pairs a cluster’s Kubernetes version with another etcd minor', () => {
  test('the cluster keeps its etcd version', () => {
    expect(etcdImageOf(document())).toBe(`quay.io/coreos/etcd:${storedEtcdTag}`);
    expect(etcdImageOf(document({ x: `kubernetes_version: ${kubernetesVersion}` }))).toBe(
      `quay.io/coreos/etcd:${storedEtcdTag}`,
    );
    expect(etcdImageOf(document({ x: 'images: {registry_mirror: mirror.example.com}' }))).toBe(
      `mirror.example.com/coreos/etcd:${storedEtcdTag}`,
    );
  });

  test('etcd still changes to a new patch version, to an explicit images.etcd, or when kubernetes_version changes', () => {
    expect(etcdImageOf(document(), { kubernetesVersion, etcd: 'v3.7.0' })).toBe(etcd);
    expect(etcdImageOf(document({ x: 'images: {etcd: "example.com/etcd:v3.7.1"}' }))).toBe('example.com/etcd:v3.7.1');
    expect(etcdImageOf(document({ x: 'kubernetes_version: 1.36.8' }))).toBe(defaultImages('1.36.8').etcd);
  });

  test('a cluster without a stored etcd version gets the current default', () => {
    expect(etcdImageOf(document(), { kubernetesVersion: legacyKubernetesVersion })).toBe(
      defaultImages(legacyKubernetesVersion).etcd,
    );
  });
});
