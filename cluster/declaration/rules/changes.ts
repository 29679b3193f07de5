import { quorum } from '../../etcd/quorum.ts';
import { clusterDomain } from '../cluster-addresses.ts';
import type { Declaration } from '../declaration.ts';
import { parseImageReference, versionOfImage } from '../image-reference.ts';
import { controlPlanes, nodeAt, nodeNamed } from '../nodes.ts';
import { problemAt } from '../problems/problem.ts';
import type { PathStep, Problem } from '../problems/problem.ts';
import { compareVersions, minorOf, parseVersion } from '../versions/versions.ts';
import { networkChangeProblems } from './pod-network-rules.ts';

/**
 * Checks a change using only the two declarations (D-04, D-06, D-09); rules that need the running cluster are in `cluster/apply/`.
 * Returns no problems if the change may be accepted.
 */
export function validateChange(accepted: Declaration, desired: Declaration): Problem[] {
  return [
    ...immutableProblems(accepted, desired),
    ...networkChangeProblems(accepted, desired),
    ...upgradeProblems(accepted, desired),
    ...majorityProblems(accepted, desired),
    ...clusterNameInUseProblems(accepted, desired),
    ...identityProblems(accepted, desired),
  ];
}

/**
 * Refuses a node that keeps its name but changes its address, or the reverse. A new address means a new machine, which needs a new name
 * (W-04, I-12).
 */
function identityProblems(accepted: Declaration, desired: Declaration): Problem[] {
  return desired.nodes.flatMap(({ name, address }, index) => {
    const before = [nodeNamed(accepted, name), nodeAt(accepted, address)].find(
      (node) => node && (node.name === name) !== (node.address === address),
    );
    if (before === undefined) return [];
    const addressChanged = before.name === name;
    const change = addressChanged
      ? `${name} moves from ${before.address} to ${address}`
      : `${before.name} becomes ${name}`;
    const finding = {
      code: 'node-identity',
      want: addressChanged ? before.address : before.name,
      hint: `${change}: certificates, etcd members and Node objects contain both name and address; remove the node from the declaration, wait until it has left the cluster, then add it with a new ${addressChanged ? 'name' : 'hostname'}`,
    };
    return [
      problemAt(['nodes', index, addressChanged ? 'address' : 'hostname'], addressChanged ? address : name, finding),
    ];
  });
}

/** Problem code for a downgrade. `cluster/apply/upgrade-rules.ts` drops the problem if the running cluster can still be downgraded. */
export const downgradeCode = 'downgrade';

/**
 * Problem code for an upgrade that skips a minor version. The running cluster may be newer than the accepted declaration, so
 * `cluster/apply/upgrade-rules.ts` drops the problem if no API server would actually skip a minor version.
 */
export const minorSkippedCode = 'minor-skipped';

interface ImmutableField {
  path: PathStep[];
  value: (declaration: Declaration) => string | number | undefined;
  /** Why the field can't change. */
  why: string;
}

const immutable: ImmutableField[] = [
  { path: ['name'], value: ({ name }) => name, why: 'certificates, secrets and records are stored under this name' },
  {
    path: ['service_subnet'],
    value: ({ service_subnet }) => service_subnet,
    why: 'existing Services keep their cluster IPs',
  },
  {
    path: ['cluster_dns_address'],
    value: ({ cluster_dns_address }) => cluster_dns_address,
    why: 'running pods have this address in their resolv.conf',
  },
  {
    path: ['options', 'kubelet', 'config', 'clusterDomain'],
    value: clusterDomain,
    why: 'service account tokens and running pods contain this domain',
  },
  {
    path: ['options', 'etcd', 'volume_name'],
    value: ({ options }) => options.etcd.volume_name,
    why: 'etcd would start without its data',
  },
];

function immutableProblems(accepted: Declaration, desired: Declaration): Problem[] {
  return [...immutable, ...podSubnetRules(accepted)].flatMap(({ path, value, why }) => {
    const [oldValue, newValue] = [value(accepted), value(desired)];
    if (oldValue === newValue) return [];
    const finding = {
      code: 'immutable-field',
      want: String(oldValue),
      hint: `immutable field, ${oldValue ?? 'nothing'} → ${newValue ?? 'nothing'}: ${why}`,
    };
    return [problemAt(path, newValue, finding)];
  });
}

/** A pod subnet may be added to a cluster without one, but never changed. */
function podSubnetRules({ pod_subnet }: Declaration): ImmutableField[] {
  if (pod_subnet === undefined) return [];
  const why = 'nodes and running pods keep their addresses';
  return [
    { path: ['pod_subnet'], value: (declaration) => declaration.pod_subnet, why },
    { path: ['node_cidr_mask_size'], value: ({ node_cidr_mask_size }) => node_cidr_mask_size, why },
  ];
}

interface VersionChange {
  path: PathStep[];
  from: string;
  to: string;
  whyNoDowngrade: string;
}

/** Kubernetes and etcd are upgraded one minor version at a time, and are never downgraded (D-09, S-03, S-04, S-05). */
function upgradeProblems(accepted: Declaration, desired: Declaration): Problem[] {
  return [
    {
      path: ['kubernetes_version'],
      from: accepted.kubernetes_version,
      to: desired.kubernetes_version,
      whyNoDowngrade: 'stored objects may not be readable by the older version',
    },
    {
      path: ['images', 'etcd'],
      from: tagOf(accepted.images.etcd),
      to: tagOf(desired.images.etcd),
      whyNoDowngrade: etcdDowngradeHint(accepted, desired),
    },
  ].flatMap(versionProblem);
}

/**
 * Returns the hint for a refused etcd downgrade. The hint explains how to keep the running etcd, because the downgrade may be an
 * accident: the default etcd version follows the Kubernetes version, so reverting a Kubernetes upgrade that has not begun can also
 * lower the etcd version.
 *
 * For a downgrade by one minor version, the hint also gives the procedure. Since etcd 3.6, members can convert their data to the previous
 * minor version, provided that the downgrade is enabled before the first member is replaced (S-04).
 */
function etcdDowngradeHint(accepted: Declaration, desired: Declaration): string {
  const keepVersionHint = `an older etcd may not read the data of a newer one. To keep the current version, declare images: {etcd: "${accepted.images.etcd}"}`;
  const [from, to] = [accepted, desired].map(({ images }) => versionOfImage(images.etcd));
  if (from === undefined || to === undefined || from.major !== to.major || from.minor !== to.minor + 1)
    return keepVersionHint;
  const command = `etcdctl downgrade enable ${minorOf(to)}`;
  return `${keepVersionHint}. To downgrade, run ${command} (using the certificate from cke-client etcd root-cert), and apply again a minute later`;
}

function versionProblem({ path, from, to, whyNoDowngrade }: VersionChange): Problem[] {
  const [current, wanted] = [parseVersion(from), parseVersion(to)];
  if (current === undefined || wanted === undefined) return [];
  const report = (code: string, want: string, hint: string) => [problemAt(path, to, { code, want, hint })];
  if (compareVersions(wanted, current) < 0)
    return report(downgradeCode, `${from} or later`, `downgrade refused, ${from} → ${to}: ${whyNoDowngrade}`);
  if (wanted.major === current.major && wanted.minor <= current.minor + 1) return [];
  const next = minorOf({ ...current, minor: current.minor + 1 });
  const minors = Array.from({ length: wanted.minor - current.minor + 1 }, (_, offset) =>
    minorOf({ ...current, minor: current.minor + offset }),
  );
  const upgradePath = `one minor at a time: ${minors.join(' → ')}`;
  return report(minorSkippedCode, `a version of ${next} first`, upgradePath);
}

const tagOf = (image: string): string => parseImageReference(image)?.tag ?? '';

/**
 * A majority of the current control planes must stay (D-04), unless the declaration sets `rolling_replace`. With that setting, the control
 * planes are replaced one at a time, and only the rules for etcd membership protect the quorum.
 */
export function majorityProblems(accepted: Declaration, desired: Declaration): Problem[] {
  if (desired.update_strategy.rolling_replace) return [];
  const before = controlPlanes(accepted);
  const after = new Set(controlPlanes(desired).map(({ address }) => address));
  const leaving = before.filter(({ address }) => !after.has(address)).map(({ name }) => name);
  const advice = 'replace one control plane at a time and let the cluster converge after each';
  return remainingQuorumProblems({ present: before.length, what: 'control planes', leaving, advice });
}

interface ControlPlaneChange {
  /** Number of control planes before the change. */
  present: number;
  /** The noun that the message uses for what is counted. */
  what: 'control planes' | 'members of etcd';
  leaving: string[];
  /** Advice for the operator, offered as the alternative to setting `rolling_replace`. */
  advice: string;
}

/** Reports a problem if fewer than a majority of the current control planes would stay (D-04). */
export function remainingQuorumProblems({ present, what, leaving, advice }: ControlPlaneChange): Problem[] {
  const staying = present - leaving.length;
  const needed = quorum(present);
  if (staying >= needed) return [];
  return [
    problemAt(['nodes'], undefined, {
      code: 'control-plane-majority',
      got: `${staying} of ${present} ${what} would stay (${leaving.join(', ')} would leave)`.slice(0, 80),
      want: `at least ${needed} of the present ${present} (a majority)`,
      hint: `only ${staying} would stay, but a quorum needs ${needed}: ${advice}, or declare update_strategy.rolling_replace: true to have them replaced one by one`,
    }),
  ];
}

/** Refuses a change if the two declarations share no machine: somebody has probably used the name of an existing cluster for a new one. */
function clusterNameInUseProblems(accepted: Declaration, desired: Declaration): Problem[] {
  if (desired.update_strategy.rolling_replace || desired.name !== accepted.name) return [];
  const currentAddresses = new Set(accepted.nodes.map(({ address }) => address));
  if (desired.nodes.some(({ address }) => currentAddresses.has(address))) return [];
  const shown = accepted.nodes.slice(0, 3).map(({ address }) => address);
  const finding = {
    code: 'name-in-use',
    want: 'a name that no other cluster has',
    hint: `${accepted.name} runs on ${shown.join(', ')}${accepted.nodes.length > 3 ? ', …' : ''}, but this declaration lists none of these machines. A new cluster needs a name of its own. To move the existing cluster, replace its nodes a few at a time`,
  };
  return [problemAt(['name'], desired.name, finding)];
}
