import { minors, type Minor } from '../declaration/versions/minors.ts';
import { compareVersions, minorOf, parseVersion, type Version } from '../declaration/versions/versions.ts';
import type { ClusterView } from '../view.ts';

const DAY_MS = 86_400_000;
/** People are warned this many days before support ends. */
const WARNING_DAYS = 60;

/** How long upstream supports one version of Kubernetes, and which newer versions are available. */
export interface Support {
  /** `1.34.4` */
  version: string;
  /**
   * The last day of support, such as `2026-10-27`. This field and `daysLeft` are absent if this release of the manager doesn't know the
   * Kubernetes minor yet.
   */
  supportedUntil?: string;
  /** Days until `supportedUntil`; negative when support has ended. */
  daysLeft?: number;
  /** Newer Kubernetes versions that this release of the manager was tested with, oldest first. */
  newer: string[];
  /** Absent if more than 60 days of support remain. */
  warning?: SupportWarning;
}

/** `fix`, if present, is a line to put into the declaration, or the advice to upgrade the manager. */
export interface SupportWarning {
  because: string;
  fix?: string;
}

const testedVersions = Object.values(minors).flatMap(({ tested }) => parseVersion(tested) ?? []);

/** Returns the support status of a Kubernetes version. `now` is in milliseconds since 1970. Pure. */
export function supportOf(version: Version, now: number): Support {
  const newerVersions = testedVersions.filter((tested) => compareVersions(tested, version) > 0);
  const support = { version: versionText(version), newer: newerVersions.map(versionText) };
  const knownMinors: Readonly<Record<string, Minor>> = minors;
  const supportedUntil = knownMinors[minorOf(version)]?.supportedUntil;
  if (supportedUntil === undefined) return { ...support, warning: { because: untestedText(version) } };
  const daysLeft = daysUntil(supportedUntil, now);
  const withEndDate = { ...support, supportedUntil, daysLeft };
  if (daysLeft > WARNING_DAYS) return withEndDate;
  const because = `support of Kubernetes ${minorOf(version)} ${endOfSupportText(daysLeft)}, on ${supportedUntil}`;
  const next = newerVersions.find(({ minor }) => minor > version.minor);
  return { ...withEndDate, warning: { because, fix: next ? upgradeText(next) : newerReleaseText() } };
}

function untestedText(version: Version): string {
  return `Kubernetes ${versionText(version)} is newer than the latest version that this release was tested with (${newestTested()})`;
}

function upgradeText(next: Version): string {
  return `kubernetes_version: ${versionText(next)}  # one minor at a time`;
}

function newerReleaseText(): string {
  return `install a newer release of the manager: this one was tested up to Kubernetes ${newestTested()}`;
}

const newestTested = () => testedVersions.map(versionText).at(-1) ?? '';

/** Formats the end of support, e.g. `ended 52 days ago`, `ends today` or `ends in 72 days`. */
export function endOfSupportText(daysLeft: number): string {
  const amount = Math.abs(daysLeft);
  const days = `${amount} day${amount === 1 ? '' : 's'}`;
  if (daysLeft < 0) return `ended ${days} ago`;
  return daysLeft === 0 ? 'ends today' : `ends in ${days}`;
}

/** Whole days from the day of `now` (UTC) to a day such as `2027-02-28`. `now` is in milliseconds since 1970. */
export function daysUntil(day: string, now: number): number {
  return Date.parse(day) / DAY_MS - Math.floor(now / DAY_MS);
}

/** The oldest version that an API server runs; undefined if no running API server is observed. */
export function runningVersion({ nodes }: Pick<ClusterView, 'nodes'>): Version | undefined {
  const versions = nodes.flatMap(({ components, kubeletVersion = '' }) => {
    const server = components.find(({ component, state }) => component === 'kube-apiserver' && state === 'running');
    // An image pinned only by digest has no tag. Fall back to the node's kubelet, which has the same minor version.
    return server === undefined ? [] : (parseVersion(server.version ?? '') ?? parseVersion(kubeletVersion) ?? []);
  });
  return versions.toSorted(compareVersions)[0];
}

function versionText({ major, minor, patch }: Version): string {
  return `${major}.${minor}.${patch}`;
}
