/** Scenarios that run one after the other in one lab. Those that use `ensureCluster` share a cluster, so they come first. */
export interface Suite {
  /** `always` is part of `npm test`. `.ci/run` adds one of those that run `in turn`. The others need hours, or further Kubernetes versions. */
  readonly runs: 'always' | 'in turn' | 'for releases';
  /** A suite that hangs is stopped after this time. The default is twice the 20 minutes that a suite may take. */
  readonly limitMinutes?: number;
  /** Paths below test/scenarios/, without `.test.ts`, in the order in which they run. */
  readonly scenarios: readonly string[];
}

/** Every scenario is in exactly one suite (test/unit/run-all.test.ts). */
export const suites: Readonly<Record<string, Suite>> = {
  story: {
    runs: 'always',
    scenarios: [
      'reconcile/bootstrap',
      'reconcile/kill',
      'reconcile/edits',
      'etcd/membership-replace',
      'reconcile/destroy',
    ],
  },
  reconcile: {
    runs: 'in turn',
    scenarios: [
      'reconcile/approvals',
      'reconcile/two-clusters',
      'reconcile/two-workers',
      'reconcile/frozen-worker',
      'reconcile/vault-and-temporal-outage',
      'reconcile/worker-killed',
    ],
  },
  kubernetes: {
    runs: 'in turn',
    scenarios: [
      'kubernetes/conformance',
      'kubernetes/dns',
      'kubernetes/dns-changes',
      'kubernetes/kubectl',
      'kubernetes/aggregation',
      'resources/resources',
      'resources/metrics-server',
    ],
  },
  components: {
    runs: 'in turn',
    scenarios: [
      'components/refused-flag',
      'components/options',
      'components/settings-in-force',
      'upgrades/mistyped-version',
      'components/defaults',
      'components/cis-benchmark',
    ],
  },
  nodes: {
    runs: 'in turn',
    scenarios: [
      'nodes/power',
      'nodes/prepared-server',
      'nodes/docker-restart',
      'nodes/private-registry',
      'nodes/container-runtime',
      'nodes/cni-programs',
      'nodes/crio',
    ],
  },
  etcd: {
    runs: 'in turn',
    scenarios: [
      'etcd/emptied-directory',
      'etcd/emptied-directory-approved',
      'etcd/membership-power',
      'etcd/membership-crash',
    ],
  },
  'control-planes': {
    runs: 'in turn',
    scenarios: ['etcd/membership-size', 'etcd/membership-swap', 'etcd/membership-single'],
  },
  backups: {
    runs: 'in turn',
    scenarios: ['backups/backup', 'backups/restore', 'backups/quorum-lost', 'backups/new-machines'],
  },
  certificates: {
    runs: 'in turn',
    scenarios: [
      'certificates/signing-requests',
      'certificates/certificates-damaged',
      'certificates/rotate-ca',
      'certificates/vault-sealed',
    ],
  },
  encryption: { runs: 'in turn', scenarios: ['encryption/secrets-key', 'encryption/canaries', 'encryption/kms'] },
  reboots: { runs: 'in turn', scenarios: ['maintenance/reboots'] },
  repairs: { runs: 'in turn', scenarios: ['maintenance/repairs'] },
  install: { runs: 'in turn', scenarios: ['manager/installed-package', 'docs/getting-started'] },
  manager: { runs: 'for releases', limitMinutes: 150, scenarios: ['manager/manager', 'manager/older-manager'] },
  'three-managers': {
    runs: 'for releases',
    limitMinutes: 150,
    scenarios: ['manager/three-managers', 'manager/three-managers-settings'],
  },
  docs: { runs: 'for releases', limitMinutes: 150, scenarios: ['docs/documented-commands'] },
  upgrades: {
    runs: 'for releases',
    limitMinutes: 240,
    scenarios: [
      'reconcile/busy-machine',
      'upgrades/upgrade',
      'upgrades/older-release-takeover',
      'upgrades/version-chain',
    ],
  },
  'stock-machine': { runs: 'for releases', limitMinutes: 90, scenarios: ['nodes/stock-machine'] },
  crashes: {
    runs: 'for releases',
    limitMinutes: 720,
    scenarios: [
      'etcd/crash-replace',
      'etcd/crash-power',
      'etcd/crash-lost-data',
      'etcd/crash-size',
      'etcd/crash-swap',
      'certificates/crash-rotate-ca',
    ],
  },
  soak: { runs: 'for releases', limitMinutes: 300, scenarios: ['certificates/short-lived', 'manager/restarts'] },
};

/** The path of a scenario's file, from the root of the repository. */
export const fileOf = (scenario: string): string => `test/scenarios/${scenario}.test.ts`;

/** The names of the suites that run at these times, in the table's order. */
export const suitesThatRun = (...when: Suite['runs'][]): string[] =>
  Object.entries(suites).flatMap(([name, { runs }]) => (when.includes(runs) ? name : []));

/** The suite whose turn it is at the commit with this number. */
export function suiteInTurn(commits: number): string {
  const names = suitesThatRun('in turn');
  return names[commits % names.length] ?? '';
}
