import {
  admissionPluginsIn1_33,
  admissionPluginsIn1_35,
  admissionPluginsIn1_36,
  admissionPluginsIn1_37,
} from './admission-plugins.ts';
import { minorOf, parseVersion, type Version } from './versions.ts';
import {
  withdrawnIn1_34,
  withdrawnIn1_35,
  withdrawnIn1_36,
  withdrawnIn1_37,
  type WithdrawnSettings,
} from './withdrawn-settings.ts';

/** Facts about one minor version of Kubernetes. Everything that differs between minor versions is here. */
export interface Minor {
  /** The newest tested patch release, which new clusters use. */
  tested: string;
  /** Last day of upstream support, such as `2027-02-28`. */
  supportedUntil: string;
  /**
   * Default image tags of etcd and CoreDNS. Later releases of the manager may change only the patch versions of these tags, because
   * upgrading the manager must not move an existing cluster to another minor version of etcd or CoreDNS. A stored etcd tag prevents
   * such a move for etcd, but a cluster built by release 0.1.0 has no stored tag and always follows the default.
   */
  etcd: string;
  coredns: string;
  /** Version of apiserver.config.k8s.io for the AuthenticationConfiguration. */
  authentication: 'v1beta1' | 'v1';
  /** Whether kubelet starts on a host with cgroup v1. `failCgroupV1` is a field of the kubelet's configuration. */
  cgroup1: 'yes' | 'only if failCgroupV1 is false';
  /**
   * Whether kubelet works with container runtimes that don't report their cgroup driver, such as containerd 1. `loses support` means that
   * these runtimes still work, but upstream has announced that a later minor version will refuse them.
   */
  oldRuntimeSupport: 'works' | 'loses support' | 'refused';
  /** The admission plug-ins that the API server knows. The API server refuses to start if a flag names any other plug-in. */
  admissionPlugins: readonly string[];
  /** Settings that components no longer accept, starting with this minor version. Absent if no such setting is known. */
  withdrawn?: WithdrawnSettings;
}

const before1_37 = { etcd: 'v3.6.16', coredns: 'v1.14.7' } as const;

/** The supported minor versions, oldest first. */
export const minors = {
  '1.33': {
    tested: '1.33.13',
    supportedUntil: '2026-06-28',
    ...before1_37,
    authentication: 'v1beta1',
    cgroup1: 'yes',
    oldRuntimeSupport: 'works',
    admissionPlugins: admissionPluginsIn1_33,
  },
  '1.34': {
    tested: '1.34.4',
    supportedUntil: '2026-10-27',
    ...before1_37,
    authentication: 'v1',
    cgroup1: 'yes',
    oldRuntimeSupport: 'works',
    admissionPlugins: admissionPluginsIn1_33,
    withdrawn: withdrawnIn1_34,
  },
  '1.35': {
    tested: '1.35.12',
    supportedUntil: '2027-02-28',
    ...before1_37,
    authentication: 'v1',
    cgroup1: 'only if failCgroupV1 is false',
    oldRuntimeSupport: 'works',
    admissionPlugins: admissionPluginsIn1_35,
    withdrawn: withdrawnIn1_35,
  },
  '1.36': {
    tested: '1.36.8',
    supportedUntil: '2027-06-28',
    ...before1_37,
    authentication: 'v1',
    cgroup1: 'only if failCgroupV1 is false',
    oldRuntimeSupport: 'loses support',
    admissionPlugins: admissionPluginsIn1_36,
    withdrawn: withdrawnIn1_36,
  },
  '1.37': {
    tested: '1.37.3',
    supportedUntil: '2027-10-28',
    etcd: 'v3.7.4',
    coredns: 'v1.14.7',
    authentication: 'v1',
    cgroup1: 'only if failCgroupV1 is false',
    oldRuntimeSupport: 'loses support',
    admissionPlugins: admissionPluginsIn1_37,
    withdrawn: withdrawnIn1_37,
  },
} as const satisfies Record<string, Minor>;

export const supportedMinors = Object.keys(minors);

/** The newest known minor version. Its rules also apply to later versions. */
export const newestMinor = '1.37';

/** The Kubernetes version of a new cluster whose declaration has no `kubernetes_version`. */
export const defaultKubernetesVersion = minors[newestMinor].tested;

/** The first minor whose kubelet refuses container runtimes that don't report their cgroup driver, as announced by upstream. */
export const minorRefusingOldRuntimes = '1.38';

/**
 * The Kubernetes version to assume if an accepted declaration has neither `kubernetes_version` nor a stored version. Release 0.1.0 of the
 * manager stored no versions, and built its clusters with this version.
 */
export const legacyKubernetesVersion = '1.34.4';

/** Rules for a minor version that this release does not know yet: the newest known rules, plus the changes announced upstream. */
const futureMinorFacts: Minor = { ...minors[newestMinor], oldRuntimeSupport: 'refused' };

/** The facts for an exact version such as `1.37.3`. */
export function kubernetesMinorFacts(kubernetesVersion: string): Minor {
  const version = parseVersion(kubernetesVersion);
  const known: Readonly<Record<string, Minor>> = minors;
  return (version && known[minorOf(version)]) ?? futureMinorFacts;
}

/** Whether a Kubernetes version is newer than every minor version that this release knows. */
export function isFutureMinor({ major, minor }: Version): boolean {
  const newest = parseVersion(defaultKubernetesVersion);
  return major === newest?.major && minor > newest.minor;
}
