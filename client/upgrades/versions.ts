import {
  defaultKubernetesVersion,
  minorRefusingOldRuntimes,
  minors,
  newestMinor,
  type Minor,
} from '../../cluster/declaration/versions/minors.ts';
import { requiredRuntimesText } from '../../cluster/nodes/needs/old-runtimes.ts';
import { daysUntil, endOfSupportText } from '../../cluster/upgrades/support.ts';
import type { OutputOptions } from '../cli/options.ts';
import { print, table } from '../terminal/output.ts';
import { paintFor, plain, type Paint } from '../terminal/paint.ts';

/** `cke-client versions`: lists the Kubernetes minor versions that this release supports. Needs no server. */
export function showVersions({ output }: OutputOptions): void {
  print({ data: supportedVersions(Date.now()), format: output, asText: (data) => versionsText(data, paintFor()) });
}

export interface SupportedVersion extends Pick<Minor, 'tested' | 'supportedUntil' | 'etcd' | 'coredns'> {
  /** For example `1.34`. */
  minor: string;
  /** Days until support ends; negative when it has ended. */
  daysLeft: number;
  /** What this minor version requires of every node. */
  nodesNeed: string[];
}

/** Lists the supported minor versions. `now` is in milliseconds since 1970. */
export function supportedVersions(now: number): SupportedVersion[] {
  return Object.entries(minors).map(([minor, rules]) => {
    const { tested, supportedUntil, etcd, coredns } = rules;
    const daysLeft = daysUntil(supportedUntil, now);
    return { minor, tested, supportedUntil, daysLeft, etcd, coredns, nodesNeed: needsOf(rules) };
  });
}

function needsOf({ cgroup1, oldRuntimeSupport }: Minor): string[] {
  const runtime = `${requiredRuntimesText}; older runtimes still work with this minor, but not with Kubernetes ${minorRefusingOldRuntimes}`;
  return [
    ...(cgroup1 === 'only if failCgroupV1 is false'
      ? ['cgroup version 2, unless kubelet has failCgroupV1: false']
      : []),
    ...(oldRuntimeSupport === 'refused' ? [requiredRuntimesText] : []),
    ...(oldRuntimeSupport === 'loses support' ? [runtime] : []),
  ];
}

/** Formats a table of the minor versions, followed by a table of their requirements for nodes. */
export function versionsText(versions: SupportedVersion[], paint: Paint = plain): string {
  const rows = versions.map(({ minor, tested, supportedUntil, daysLeft, etcd, coredns }) => {
    const end = endOfSupportText(daysLeft);
    return [minor, tested, `${supportedUntil}, ${daysLeft < 0 ? paint.red(end) : end}`, etcd, coredns];
  });
  const needs = Object.entries(
    Object.groupBy(
      versions.flatMap(({ minor, nodesNeed }) => nodesNeed.map((need) => ({ minor, need }))),
      ({ need }) => need,
    ),
  ).map(([need, entries = []]) => [entries.map(({ minor }) => minor).join(', '), need]);
  return [
    table({ columns: ['minor', 'tested', 'supported until', 'etcd', 'coredns'], rows }),
    '',
    table({ columns: ['minor', 'nodes need'], rows: needs }),
    '',
    `A new cluster gets ${defaultKubernetesVersion} if its declaration has no kubernetes_version.`,
    'You may declare any patch of these minors, even one newer than the tested patch.',
    `A newer minor needs untested_version: true in the declaration, and is then configured like ${newestMinor}.`,
    'Next: cke-client plan cluster.yaml',
  ].join('\n');
}
