import { describe, expect, test } from 'vitest';
import { accepted, document, nodes } from '../declaration/testing/minimal.ts';
import type { ClusterView, ComponentView } from '../view.ts';
import { changesFrozenFields, frozenFieldProblems } from './frozen-kubelet.ts';

const kind = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration';
const config = (fields: string) => `config: {${kind}, ${fields}}`;
const crio = 'cri_endpoint: /run/crio/crio.sock';

interface DeclarationOptions {
  /** `options.kubelet`. */
  options?: string;
  /** The `kubelet` settings of the pool gpu, to which w-2 belongs by default. */
  pool?: string;
  /** The pool of w-2. */
  poolName?: string;
  /** The number of worker nodes, named w-1, w-2, … */
  workers?: number;
}

/** A declaration with one control plane, the worker node w-1 without a pool, and the worker node w-2 in a pool. */
function declared({ options = '', pool = '', poolName = 'gpu', workers = 2 }: DeclarationOptions = {}) {
  const worker = (n: number) =>
    `address: 10.0.0.2${n}, hostname: w-${n}, user: cke${n === 2 ? `, pool: ${poolName}` : ''}`;
  const all = Array.from({ length: workers }, (_, index) => worker(index + 1));
  return accepted(
    document({
      ...nodes('address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true', ...all),
      options: `options: {kubelet: {${options}}}`,
      pools: `pools: [{name: other}, {name: gpu, kubelet: {${pool}}}]`,
    }),
  );
}

/** A view in which every kubelet is running and healthy, except as overridden in `overrides`. */
function clusterView(overrides: Record<string, Partial<ComponentView>> = {}): Pick<ClusterView, 'nodes'> {
  const names = ['cp-1', 'w-1', 'w-2', 'w-3', 'w-4'];
  const view = (name: string): ClusterView['nodes'][number] => ({
    name,
    address: name,
    role: 'worker',
    reachable: 'yes',
    ready: 'true',
    components: [{ component: 'kubelet', state: 'running', upSeconds: 3600, health: 'healthy', ...overrides[name] }],
  });
  return { nodes: names.map(view) };
}

const problemsOf = (from: DeclarationOptions, to: DeclarationOptions, view = clusterView()) =>
  frozenFieldProblems({ accepted: declared(from), proposed: declared(to), view }).map(
    ({ code, path, got, want, hint }) => `${code} ${path}: ${got}, want ${want}; ${hint}`,
  );

describe('changing a frozen field, which must not change under a running kubelet', () => {
  test.each([
    ['kubeletCgroups', '/a', 'nothing'],
    ['systemCgroups', '/a', 'nothing'],
    ['cgroupRoot', '/a', 'nothing'],
    ['cgroupsPerQOS', 'false', 'true'],
    ['cpuManagerPolicy', 'static', 'none'],
    ['topologyManagerPolicy', 'best-effort', 'none'],
    ['qosReserved', '{memory: 50%}', 'nothing'],
    ['systemReservedCgroup', '/a', 'nothing'],
    ['kubeReservedCgroup', '/a', 'nothing'],
  ])(
    'a change of %s is refused; the problem names the path, the old and new value, and the nodes',
    (field, value, before) => {
      const [problem, ...rest] = problemsOf({}, { options: config(`${field}: ${value}`) });
      expect(rest).toEqual([]);
      expect(problem).toMatch(new RegExp(`^frozen-field /options/kubelet/config/${field}: `));
      expect(problem).toContain(`${field} cannot change from ${before} to `);
      expect(problem).toContain('cp-1, w-1, w-2');
      expect(problem).toMatch(/drain the node.*remove the node and add it again/);
    },
  );

  test.each<[title: string, from: DeclarationOptions, to: DeclarationOptions, path: string, message: RegExp]>([
    [
      'a change in a pool is refused, naming only the nodes of that pool',
      { pool: config('cpuManagerPolicy: none') },
      { pool: config('cpuManagerPolicy: static') },
      '/pools/1/kubelet/config/cpuManagerPolicy',
      /cannot change from none to static on the running kubelet of w-2,/,
    ],
    [
      'removing the field from a pool is refused',
      { options: crio, pool: config('cgroupDriver: systemd') },
      { options: crio, pool: '' },
      '/pools/1/kubelet/config/cgroupDriver',
      /from systemd to the container/,
    ],
    [
      'moving a node into a pool with a different value is refused',
      { pool: config('cpuManagerPolicy: static'), poolName: 'other' },
      { pool: config('cpuManagerPolicy: static') },
      '/nodes/2/pool',
      /cannot change from none to static on the running kubelet of w-2,/,
    ],
    [
      'a change through a flag is refused',
      {},
      { options: 'extra_args: [--cpu-manager-policy=static]' },
      '/options/kubelet/extra_args',
      /from none to static/,
    ],
    [
      'a change that affects many nodes is reported as one problem',
      { workers: 4 },
      { workers: 4, options: config('cgroupRoot: /a') },
      '/options/kubelet/config/cgroupRoot',
      /of cp-1, w-1, w-2 and 2 more/,
    ],
  ])('%s', (_, from, to, path, message) => {
    const problems = problemsOf(from, to);
    expect(problems).toHaveLength(1);
    expect(problems[0]).toContain(`frozen-field ${path}: `);
    expect(problems[0]).toMatch(message);
  });
});

describe('changes that are accepted', () => {
  test.each<[title: string, from: DeclarationOptions, to: DeclarationOptions]>([
    [
      'cgroupDriver changes on containerd, whose driver is compared on each node before a kubelet is touched',
      { options: config('cgroupDriver: cgroupfs') },
      { options: config('cgroupDriver: systemd') },
    ],
    ['a field that is not frozen changes', {}, { options: config('maxPods: 42') }],
    [
      'the default value is declared explicitly',
      {},
      { options: config("cpuManagerPolicy: none, cgroupsPerQOS: true, cgroupRoot: ''") },
    ],
    ['a new node has a different value from the start', { workers: 1 }, { pool: config('cpuManagerPolicy: static') }],
    [
      'the same value moves from the options into the pool',
      { options: config('cgroupDriver: systemd') },
      { options: config('cgroupDriver: systemd'), pool: config('cgroupDriver: systemd') },
    ],
    [
      'the same value is given as a flag instead',
      { options: config('cgroupsPerQOS: false') },
      { options: 'extra_args: [--cgroups-per-qos=false]' },
    ],
  ])('%s', (_, from, to) => {
    expect(problemsOf(from, to)).toEqual([]);
    expect(changesFrozenFields({ accepted: declared(from), proposed: declared(to) })).toBe(false);
  });
});

describe('whether a change of a frozen field is refused depends on the state of the kubelet', () => {
  const unhealthy = 'unhealthy: it is starting';
  test.each<[title: string, kubelet: Partial<ComponentView>, refused: boolean]>([
    ['accepted if the kubelet was never started', { state: 'absent' }, false],
    ['accepted if the kubelet is stopped', { state: 'exited' }, false],
    ['accepted if the kubelet keeps crashing', { state: 'restarting', restarts: 1 }, false],
    [
      'accepted if the kubelet runs briefly between two crashes',
      { state: 'running', restarts: 3, health: unhealthy },
      false,
    ],
    ['refused if the kubelet crashed earlier but is healthy now', { state: 'running', restarts: 3 }, true],
    ['refused if the kubelet is starting', { state: 'running', health: unhealthy }, true],
    ['refused if the kubelet can’t be observed', { state: 'unknown' }, true],
    ['refused if the container is paused, because the process still exists', { state: 'paused' }, true],
  ])('%s', (_, kubelet, refused) => {
    const problems = problemsOf({}, { pool: config('cpuManagerPolicy: static') }, clusterView({ 'w-2': kubelet }));
    expect(problems).toHaveLength(refused ? 1 : 0);
  });

  test('refused if the node is missing from the observation', () => {
    expect(problemsOf({}, { pool: config('cpuManagerPolicy: static') }, { nodes: [] })).toHaveLength(1);
  });
});
