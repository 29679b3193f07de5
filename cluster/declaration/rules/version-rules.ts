import type { Declaration } from '../declaration.ts';
import type { Mapping } from '../mapping.ts';
import { defaultKubernetesVersion, isFutureMinor, newestMinor, supportedMinors } from '../versions/minors.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { minorOf, parseVersion } from '../versions/versions.ts';

/** Checks that the declared Kubernetes minor version is supported. A newer minor version is accepted with `untested_version: true`. */
export function versionProblems({ kubernetes_version: declared, untested_version: untested }: Mapping): Problem[] {
  const version = typeof declared === 'string' ? parseVersion(declared) : undefined;
  if (version === undefined || supportedMinors.includes(minorOf(version))) return [];
  const minor = minorOf(version);
  const newer = isFutureMinor(version);
  if (newer && untested === true) return [];
  const hint = newer
    ? `this release was not tested with Kubernetes ${minor}; to treat that version like ${newestMinor}, add untested_version: true`
    : `this release does not support Kubernetes ${minor}; cke-client versions lists the supported versions`;
  const want = `an exact version of ${supportedMinors.join(', ')}, such as ${defaultKubernetesVersion}`;
  return [problemAt(['kubernetes_version'], declared, { code: 'unsupported-version', want, hint })];
}

/** Warns if the declared Kubernetes minor version is too new for this release. It is then treated like the newest known minor version. */
export function untestedVersionWarnings({
  kubernetes_version: declared,
}: Pick<Declaration, 'kubernetes_version'>): Problem[] {
  const version = parseVersion(declared);
  if (version === undefined || !isFutureMinor(version)) return [];
  const finding = {
    code: 'untested-version',
    want: `a version of ${supportedMinors.join(', ')} for any cluster that you can’t afford to lose`,
    hint: `this release was not tested with Kubernetes ${minorOf(version)}, and treats that version like ${newestMinor}`,
  };
  return [problemAt(['kubernetes_version'], declared, finding)];
}
