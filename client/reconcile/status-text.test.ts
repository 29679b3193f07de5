import { expect, test } from 'vitest';
import { commands } from '../../cluster/nodes/needs/unmet-requirement.ts';
import type { OperationReport } from '../../cluster/plan.ts';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import { supportOf } from '../../cluster/upgrades/support.ts';
import { viewCluster, type ClusterView, type ComponentView, type NodeView } from '../../cluster/view.ts';
import { plain } from '../terminal/paint.ts';
import { statusText } from './status-text.ts';
import type { ClusterSituation } from './status-text.ts';
import { statusExitCode } from './status.ts';

const now = Date.parse('2026-01-01T00:10:00Z');
const context = { paint: plain, now };
const report: OperationReport = {
  outcome: 'converged',
  rounds: 1,
  done: [],
  failed: [],
  blockers: [],
  waits: [],
  revision: 3,
  epoch: 7,
};
const view: ClusterView = {
  at: '2026-01-01T00:10:00Z',
  cluster: 'prod',
  revision: 3,
  nodes: [
    {
      name: 'cp-1',
      address: '10.0.0.11',
      role: 'control-plane',
      reachable: 'yes',
      ready: 'true',
      kubeletVersion: 'v1.34.4',
      components: [{ component: 'etcd', state: 'running', upSeconds: 9, health: 'healthy' }],
    },
    {
      name: 'w-1',
      address: '10.0.0.21',
      role: 'worker',
      reachable: { because: 'no answer on port 22' },
      ready: 'unknown',
      components: [],
    },
  ],
  etcd: { state: 'observed', members: [{ node: 'cp-1', id: '1', role: 'voter', sync: 'synced', leader: 'leader' }] },
  kubernetes: 'observed',
  dns: { cluster: { ready: 1, wanted: 2 }, nodes: { ready: 2, wanted: 2 } },
};
/** The cluster of `view`, but fully healthy. */
const healthyView: ClusterView = {
  ...view,
  nodes: view.nodes.map((node) => ({ ...node, reachable: 'yes', ready: 'true' })),
  dns: { cluster: { ready: 2, wanted: 2 }, nodes: { ready: 2, wanted: 2 } },
};
const member = { node: 'cp-1', id: '1', role: 'voter', sync: 'synced', leader: 'leader' };

/** A healthy node with one component, to which `change` is applied. */
const nodeWith = (change: Partial<ComponentView>): NodeView => ({
  name: 'cp-1',
  address: '10.0.0.11',
  role: 'control-plane',
  reachable: 'yes',
  ready: 'true',
  components: [{ component: 'kube-scheduler', state: 'running', upSeconds: 9, health: 'healthy', ...change }],
});

const rebootEntry = { node: 'w-1', by: 'alice', at: '2026-01-01T00:00:00Z', because: 'some reason' };
const repairEntry = { ...rebootEntry, machine: 'w-1', address: '10.0.0.21', machineType: 'a', operation: 'reset' };

const idleSituation: ClusterSituation = {
  cluster: 'prod',
  at: '2026-01-01T00:10:00Z',
  revision: 3,
  status: {
    cluster: 'prod',
    state: 'idle',
    requestedTicket: 2,
    completedTicket: 2,
    because: 'alice asked',
    lastReport: report,
    lastFinishedAt: '2026-01-01T00:09:30Z',
    intervalSeconds: 60,
  },
  retries: [],
  rotations: [],
  view,
  unknown: [],
};

test('the status has a row for every node, and gives the reason why a node is unreachable', () => {
  expect(statusText(idleSituation, context)).toBe(
    [
      'cluster    prod, declaration revision 3',
      'state      idle; checks the cluster every 1 min',
      'last       converged: nothing had to be done; the cluster is as declared (revision 3), 30 s ago',
      '',
      'NODE  ADDRESS    ROLE           REACHABLE  READY    KUBELET  COMPONENTS',
      'cp-1  10.0.0.11  control-plane  yes        yes      v1.34.4  all 1 as declared',
      'w-1   10.0.0.21  worker         no         unknown  -        no answer on port 22',
      '',
      'etcd       1 of 1 voter in sync, leader cp-1',
      'dns        1 of 2 CoreDNS, cache on 2 of 2 nodes',
      '',
      'Next: cke-client why w-1 --cluster prod',
    ].join('\n'),
  );
});

test('a paused cluster shows who paused it, when and why, and how to resume', () => {
  const text = statusText(
    { ...idleSituation, paused: { by: 'bob@ops', because: 'disks', at: '2026-01-01T00:08:00Z' } },
    context,
  );
  expect(text).toContain('paused     by bob@ops 2 min ago: disks');
  expect(text).toContain('Next: cke-client resume --cluster prod');
});

test('anything that can’t be observed is listed as not known, and the exit code is 3', () => {
  const { view: _view, ...withoutView } = idleSituation;
  const situation = { ...withoutView, unknown: ['nodes: no Temporal worker is responding'] };
  expect(statusText(situation, context)).toContain('Not known:\n  nodes: no Temporal worker is responding');
  expect(statusExitCode(situation)).toBe(3);
});

test.each<[condition: string, change: Partial<ClusterView>, code: number]>([
  ['everything is healthy', {}, 0],
  ['a node has since lost power', { nodes: view.nodes }, 3],
  ['etcd does not answer', { etcd: { state: 'unobservable', because: 'no member answers' } }, 3],
  ['a voter is not in sync', { etcd: { state: 'observed', members: [{ ...member, sync: 'unsynced' }] } }, 3],
  [
    'a learner is catching up',
    { etcd: { state: 'observed', members: [{ ...member, role: 'learner', sync: 'unsynced' }] } },
    0,
  ],
  ['no API server answers', { kubernetes: { because: 'no API server answers' } }, 3],
  ['there is no CoreDNS', { dns: { cluster: { ready: 0, wanted: 0 }, nodes: { ready: 2, wanted: 2 } } }, 3],
  ['a component is healthy but has drifted', { nodes: [nodeWith({ drift: 'args changed' })] }, 0],
  ['a component is unhealthy', { nodes: [nodeWith({ health: 'unhealthy: /readyz answers 500' })] }, 3],
])('the exit code when the last operation converged and %s', (_, change, code) => {
  expect(statusExitCode({ ...idleSituation, view: { ...healthyView, ...change } })).toBe(code);
});

test('the end of support is shown with the version to upgrade to, and the cluster still counts as healthy', () => {
  const support = supportOf({ major: 1, minor: 33, patch: 13 }, Date.parse('2026-12-18T17:00:00Z'));
  const unsupported = { ...idleSituation, view: healthyView, support };
  expect(statusText(unsupported, context)).toContain(
    [
      'dns        2 of 2 CoreDNS, cache on 2 of 2 nodes',
      'version    support of Kubernetes 1.33 ended 173 days ago, on 2026-06-28',
      '    fix  kubernetes_version: 1.34.4  # one minor at a time',
    ].join('\n'),
  );
  expect(statusExitCode(unsupported)).toBe(0);
});

test('a blocker is shown with its fix', () => {
  const blocker = {
    gate: 'vault',
    code: 'VaultSealed' as const,
    because: 'Vault is sealed',
    fix: 'vault operator unseal',
  };
  const blocked = { ...report, outcome: 'blocked' as const, blockers: [blocker] };
  const situation = { ...idleSituation, status: { ...idleSituation.status!, lastReport: blocked } };
  expect(statusText(situation, context)).toContain(
    'Blockers:\n  Vault is sealed (VaultSealed)\n    fix  vault operator unseal',
  );
  expect(statusExitCode(situation)).toBe(3);
});

test('the latest backup is shown, and a failed backup needs attention', () => {
  const latest = { at: '2026-01-01T00:05:00Z', clusterId: 'c', revision: '4711', bytes: 21_400_000, place: 'm:/a.db' };
  const withBackup = { ...idleSituation, view: healthyView, backups: { kept: [latest] } };
  expect(statusText(withBackup, context)).toContain('backup     5 min ago: revision 4711, 21.4 MB, m:/a.db');
  expect(statusExitCode(withBackup)).toBe(0);
  const failed = { at: '2026-01-01T00:09:00Z', because: 'none of its voters is in sync' };
  const broken = { ...idleSituation, backups: { kept: [latest], failed } };
  expect(statusText(broken, context)).toContain(
    'backup     failed 1 min ago: none of its voters is in sync; latest backup: 5 min ago',
  );
  expect(statusExitCode(broken)).toBe(3);
});

test('the last restore drill is shown, and a failed one needs attention', () => {
  const [at, kept] = ['2026-01-01T00:05:00Z', []];
  const passed = {
    ...idleSituation,
    view: healthyView,
    backups: { kept, drill: { outcome: 'passed' as const, at, place: 'm:/a', keys: 9 } },
  };
  expect(statusText(passed, context)).toContain('drill      restore passed 5 min ago\n');
  expect(statusExitCode(passed)).toBe(0);
  const drill = { outcome: 'failed' as const, at, because: 'etcd does not start on the restored data' };
  const failed = { ...passed, backups: { kept, drill } };
  expect(statusText(failed, context)).toContain(
    'restore failed 5 min ago: etcd does not start on the restored data; no drill is known to have passed',
  );
  expect(statusExitCode(failed)).toBe(3);
  const passedEarlier = { ...failed, backups: { kept, drill: { ...drill, passedAt: '2026-01-01T00:01:00Z' } } };
  expect(statusText(passedEarlier, context)).toContain('; last passed 9 min ago\n');
  const uncompared = { ...passed.backups.drill, uncompared: 'nobody had counted them' };
  expect(statusText({ ...passed, backups: { kept, drill: uncompared } }, context)).toContain(
    'drill      restore passed 5 min ago, but the number of restored keys was not checked: nobody had counted them\n',
  );
});

test('the last inventory read is shown, and a removal that awaits approval needs attention', () => {
  const inventoryRun = { at: '2026-01-01T00:05:00Z', outcome: 'unchanged' as const, machines: 12, reasons: [] };
  const healthy = { ...idleSituation, view: healthyView, inventory: inventoryRun };
  expect(statusText(healthy, context)).toContain('inventory  12 machines, read 5 min ago');
  expect(statusExitCode(healthy)).toBe(0);
  const withheld = { fingerprint: '3f9c2a71d04be85c6a10', nodes: ['10.0.0.1'], because: ['a limit'] };
  const waiting = { ...healthy, inventory: { ...inventoryRun, withheld } };
  expect(statusText(waiting, context)).toContain(
    'inventory  the removal of 1 node needs approval: cke-client inventory show --cluster prod',
  );
  expect(statusExitCode(waiting)).toBe(3);
  const failed = {
    ...healthy,
    inventory: { at: inventoryRun.at, outcome: 'failed' as const, because: 'ECONNREFUSED' },
  };
  expect(statusText(failed, context)).toContain('inventory  read failed 5 min ago: ECONNREFUSED');
});

test('old container runtimes are shown with their fix, and the exit code stays 0', () => {
  const old = { nodes: ['w-1'], runtime: 'containerd 1.7.24', system: 'Debian GNU/Linux 13 (trixie)' };
  const cure = commands('apt-get install containerd.io');
  const situation = { ...idleSituation, view: { ...healthyView, oldRuntimes: [{ ...old, cure }] } };
  expect(statusText(situation, context)).toContain(
    `
Container runtimes that Kubernetes 1.38 refuses:
  w-1 has containerd 1.7.24 on Debian GNU/Linux 13 (trixie)
    # apt-get install containerd.io
  to drain and upgrade the nodes one at a time: cke-client nodes prepare cluster.yaml --upgrade-runtime
`,
  );
  expect(statusExitCode(situation)).toBe(0);
});

test('a stuck drain is shown with its start time, the pod and its disruption budget; a failed repair is shown too', () => {
  const by = { by: 'alice', at: '2026-01-01T00:00:00Z' };
  const because =
    'since 2026-01-01T00:00:00Z: default/db-0: 429 The disruption budget db needs 2 healthy pods and has 2 currently';
  const reboots = [{ node: 'w-1', stage: 'draining' as const, because, ...by }];
  const machine = { machine: '10.0.0.99', address: '10.0.0.99', machineType: 'a', operation: 'reset' };
  const repairs = [{ ...machine, stage: 'failed' as const, because: 'no power', ...by }];
  const text = statusText(
    {
      cluster: 'prod',
      at: now.toString(),
      retries: [],
      rotations: [],
      unknown: [],
      view: { ...view, reboots, repairs },
    },
    context,
  );
  expect(text).toContain(`Reboots:\n  w-1: draining, ${because}`);
  expect(text).toContain('Repairs:\n  10.0.0.99: failed, no power');
});

test.each<[what: string, change: Partial<ClusterView>, code: number, next: string]>([
  [
    'a repair that failed',
    { repairs: [{ ...repairEntry, stage: 'failed' }] },
    3,
    'cke-client repair delete w-1 --cluster prod (once',
  ],
  [
    'a repair whose health check can’t be run',
    { repairs: [{ ...repairEntry, stage: 'postponed', needs: 'person' }] },
    3,
    'cke-client repair add w-1 --operation reset --machine-type a --cluster prod (once',
  ],
  ['a repair in progress', { repairs: [{ ...repairEntry, stage: 'repairing' }] }, 0, 'cke-client history'],
  [
    'a reboot whose command fails',
    { reboots: [{ ...rebootEntry, stage: 'postponed', needs: 'person' }] },
    3,
    'cke-client reboot w-1 --cluster prod (once',
  ],
  [
    'a drain that is blocked by a disruption budget',
    { reboots: [{ ...rebootEntry, stage: 'postponed' }] },
    0,
    'cke-client history',
  ],
])('%s: the exit code shows whether a person must act, and the next command is suggested', (_, change, code, next) => {
  const situation = { ...idleSituation, view: { ...healthyView, ...change } };
  expect(statusExitCode(situation)).toBe(code);
  expect(statusText(situation, context)).toContain(`Next: ${next}`);
});

test('the suggested command names the cluster, because there may be several', () => {
  const { status: _status, ...withoutStatus } = idleSituation;
  const situations = [
    { ...idleSituation, unknown: ['no answer'] },
    withoutStatus,
    { ...idleSituation, view: healthyView },
  ];
  expect(situations.map((situation) => statusText(situation, context).split('\n').at(-1))).toEqual([
    'Next: cke-client doctor --cluster prod',
    'Next: cke-client reconcile --wait --cluster prod',
    'Next: cke-client history --cluster prod',
  ]);
});

test('paused reboot and repair queues are shown even when empty, and need no attention', () => {
  const facts = converged();
  const pause = { by: 'bob', at: '2026-01-01T00:05:00Z', because: 'backups run' };
  Object.assign(facts.observation.records, { rebootPause: pause, repairPause: pause });
  const { rebootPause, repairPause } = viewCluster({ ...facts, revision: 1 });
  const situation = {
    ...idleSituation,
    view: { ...healthyView, ...(rebootPause && { rebootPause }), ...(repairPause && { repairPause }) },
  };
  const text = statusText(situation, context);
  expect(text).toContain('reboots    paused by bob 5 min ago: backups run; cke-client reboot resume --cluster prod\n');
  expect(text).toContain('repairs    paused by bob 5 min ago: backups run; cke-client repair resume --cluster prod\n');
  expect(statusExitCode(situation)).toBe(0);
});

test.each([
  [0, true],
  [1, false],
])('after %i rounds of a new operation, are the previous operation’s blockers still shown? %s', (round, isShown) => {
  const blockers = [{ gate: 'node-unreachable', code: 'NodeUnreachable' as const, because: 'w-9 is off', fix: '' }];
  const tickets = { requestedTicket: 1, completedTicket: 1, intervalSeconds: 60 };
  const running: ClusterSituation = {
    ...idleSituation,
    status: { cluster: 'prod', state: 'reconciling', because: '', ...tickets, lastReport: { ...report, blockers } },
    progress: { round, phase: 'prepare', running: [], done: [], blockers: [], waits: [] },
  };
  expect(statusText(running, context).includes('w-9 is off')).toBe(isShown);
});

test('a node that is leaving the cluster is listed as leaving, with the components that still run on it', () => {
  const running = nodeWith({});
  const leaving: NodeView[] = [
    { ...running, name: 'cp-7' },
    { ...nodeWith({ state: 'exited' }), name: 'cp-8' },
    { ...running, name: 'w-9', role: 'worker', reachable: { because: 'no answer on port 22' }, components: [] },
  ];
  const text = statusText({ ...idleSituation, view: { ...healthyView, leaving } }, context);
  expect(text).toMatch(/^cp-7 .* control-plane \(leaving\) .* still running: kube-scheduler$/mu);
  expect(text).toMatch(/^cp-8 .* control-plane \(leaving\) .* none running$/mu);
  expect(text).toMatch(/^w-9 .* worker \(leaving\) .* no answer on port 22$/mu);
  expect(text).toMatch(/^cp-1 .* control-plane {2}.* all 1 as declared$/mu);
});
