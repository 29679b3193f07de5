import type { Component } from '../components/component.ts';
import { imageFromSpecLabel } from '../components/image-from-label.ts';
import { parseImageReference } from '../declaration/image-reference.ts';
import { minorOf, parseVersion, type Version } from '../declaration/versions/versions.ts';
import type { Observation } from '../observation.ts';
import type { Reason } from '../reconcile/facts.ts';

/**
 * How many minors a Kubernetes component may be behind the newest API server (S-01, S-02), and how many an etcd member may be behind the
 * newest member (S-05).
 */
const maxMinorsBehind: Record<Component, number> = {
  'kube-apiserver': 1,
  'kube-controller-manager': 1,
  'kube-scheduler': 1,
  kubelet: 3,
  'kube-proxy': 3,
  etcd: 1,
  // The versions of these components follow neither Kubernetes nor etcd.
  rivers: Infinity,
  'etcd-rivers': Infinity,
  'vault-kms': Infinity,
};

/** The components that must not be newer than any API server (S-02). */
export const upgradedAfterApiServers: Component[] = [
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet',
  'kube-proxy',
];

/** A component that runs on a node, with its version. */
export interface ComponentVersion {
  node: string;
  component: Component;
  /** The image tag, such as `v1.34.4`; undefined when the image has no tag. */
  version: string | undefined;
}

/**
 * All observed components with their versions. Nodes that are leaving are included, since they write to the same etcd until they are
 * removed.
 */
export function componentVersionsIn(
  { nodes, departing = {} }: Observation,
  readImage = imageFromSpecLabel,
): ComponentVersion[] {
  const leaving = Object.entries(departing).map(([node, { seen }]) => [node, seen] as const);
  return [...Object.entries(nodes), ...leaving].flatMap(([node, seen]) =>
    seen.state !== 'observed'
      ? []
      : Object.entries(seen.containers).map(([component, { spec }]) => {
          const tag = parseImageReference(readImage(spec) ?? '')?.tag;
          return { node, component: component as Component, version: tag };
        }),
  );
}

/**
 * Describes the first component that would be too many minors behind if an API server or etcd member ran version `to`. Returns undefined
 * if there is no such component. Only components with the same major version as `to` are compared, which keeps Kubernetes (1.x) and etcd
 * (3.x) apart. Images without a version in their tag are skipped.
 */
export function whySkewTooLarge(to: Version, running: ComponentVersion[]): Reason | undefined {
  for (const { node, component, version } of running) {
    const current = parseVersion(version ?? '');
    const allowed = maxMinorsBehind[component];
    if (current === undefined || current.major !== to.major || to.minor - current.minor <= allowed) continue;
    const distance = `${to.minor - current.minor} minors behind ${minorOf(to)}, and at most ${allowed} are allowed`;
    return { kind: 'skew', because: `${component} on ${node} runs ${version}: it would be ${distance}`, nodes: [node] };
  }
  return undefined;
}

/** Whether `a` has an older minor than `b`; false when either is unknown. */
export function isOlderMinor(a: Version | undefined, b: Version | undefined): boolean {
  return a !== undefined && b !== undefined && (a.major < b.major || (a.major === b.major && a.minor < b.minor));
}

/** Whether an image tag has the same minor as `wanted`; false when the tag is no version. */
export function hasMinorOf(wanted: Version, tag: string | undefined): boolean {
  const version = parseVersion(tag ?? '');
  return version !== undefined && minorOf(version) === minorOf(wanted);
}
