import { caughtByUpgradeSchedules, type Mutant } from './mutant.ts';

const apiServers = 'cluster/components/rollout/api-servers.ts';
const changes = 'cluster/declaration/rules/changes.ts';
const skew = 'cluster/upgrades/version-skew.ts';

/**
 * Mutants of the version guards. The guards run in two places: in decide(), and when a declaration is accepted. If both places make the
 * same check, the mutant removes both checks.
 */
export const versionMutants: Mutant[] = caughtByUpgradeSchedules([
  [
    'S-01',
    'no API server is left more than one minor behind',
    { file: skew, find: "'kube-apiserver': 1,", put: "'kube-apiserver': 9," },
  ],
  [
    'S-02',
    'controller-managers and schedulers are replaced only after the API servers',
    {
      file: apiServers,
      after: 'export function untilApiServersAreDone',
      find: 'if (unfinished)',
      put: 'if (unfinished && !one.drift)',
    },
  ],
  [
    'S-02',
    'a missing component is not created with a newer minor than an API server',
    { file: apiServers, find: 'if (olderServer)', put: 'if (olderServer?.component === "etcd")' },
  ],
  [
    'S-02',
    'a missing component is not created while an unobservable API server may still run an older minor',
    {
      file: apiServers,
      find: 'return kubeletVersion === undefined || isOlderMinor(kubeletVersion, wanted);',
      put: 'return false;',
    },
  ],
  [
    'S-02',
    'controller-managers and schedulers are not left behind when API servers are upgraded',
    {
      file: skew,
      find: "'kube-controller-manager': 1,\n  'kube-scheduler': 1,",
      put: "'kube-controller-manager': 9,\n  'kube-scheduler': 9,",
    },
  ],
  [
    'S-03',
    'no minor is skipped, checked against both the declaration and the observed versions',
    { file: changes, find: 'wanted.minor <= current.minor + 1', put: 'wanted.minor <= current.minor + 9' },
    { file: skew, find: 'to.minor - current.minor <= allowed', put: 'to.minor - current.minor <= allowed + 9' },
  ],
  [
    'S-04',
    'a downgrade to an older minor is refused',
    { file: changes, find: 'compareVersions(wanted, current) < 0', put: 'compareVersions(wanted, current) < -9' },
  ],
  ['S-05', 'no etcd member is left more than one minor behind', { file: skew, find: 'etcd: 1,', put: 'etcd: 9,' }],
]);
