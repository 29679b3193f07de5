import { describe, expect, test } from 'vitest';
import { nextNodes, type FleetFacts, type NextNodes } from './next-nodes.ts';
import { facts, machine, machines, now, template } from './testing/fleet-facts.ts';

function generated(fields: Partial<FleetFacts>, approved: string[] = []): Extract<NextNodes, { outcome: 'nodes' }> {
  const next = nextNodes(facts(fields), approved);
  if (next.outcome === 'refused') throw new Error(JSON.stringify(next.refusal));
  return next;
}

function refusal(fields: Partial<FleetFacts>) {
  const next = nextNodes(facts(fields));
  if (next.outcome === 'nodes') throw new Error(`nothing was refused: ${next.reasons.join('; ')}`);
  return next.refusal;
}

const controlPlanes = ({ nodes }: ReturnType<typeof generated>) =>
  nodes.filter((node) => node.control_plane === true).map(({ address }) => address);
const addresses = (numbers: number[]) => numbers.map((number) => machine(number).address);
const currentNodes = generated({}).nodes;
const machinesWithout = (...numbers: number[]) => machines(10).filter((_, index) => !numbers.includes(index));
const machinesWith = (...changed: ReturnType<typeof machine>[]) =>
  machines(10).map((one) => changed.find(({ address }) => address === one.address) ?? one);

describe('a new cluster', () => {
  test('uses every healthy machine, and puts each control plane in a different rack', () => {
    const twoPerRack = machines(10).map((_, number) => machine(number, { rack: Math.floor(number / 2) }));
    const listed = [...twoPerRack, machine(10, { state: 'unhealthy' })];
    const next = generated({ machines: listed });
    expect(next.nodes).toHaveLength(10);
    expect(controlPlanes(next)).toEqual(addresses([0, 2, 4]));
    expect(next.reasons).toHaveLength(10);
    expect(generated({ machines: listed.toReversed() })).toEqual(next);
  });

  test('within one rack, the machines that retire latest become control planes', () => {
    const machineRetiringAt = (number: number, retiresAt: string) => machine(number, { rack: 1, retiresAt });
    const pool = [
      machineRetiringAt(0, '2026-07-01'),
      machineRetiringAt(1, '2029-07-01'),
      machineRetiringAt(2, '2024-07-01'),
      machineRetiringAt(3, '2027-07-01'),
    ];
    expect(controlPlanes(generated({ machines: pool, controlPlaneCount: 1 }))).toEqual(addresses([1]));
    const three = generated({ machines: pool, controlPlaneCount: 3 });
    expect(controlPlanes(three)).toEqual(addresses([1, 3, 0]));
  });

  test('uses only machines whose role has a node template', () => {
    const [compute, storage, boot] = ['cs', 'ss', 'boot'].map((role, index) => machine(index, { role }));
    const roles = { controlPlane: template('cs'), workers: [template('cs'), template('ss')] };
    const next = generated({ template: roles, machines: [boot!, storage!, compute!], controlPlaneCount: 1 });
    expect(next.nodes.map(({ address }) => address)).toEqual([compute!.address, storage!.address]);
  });
});

describe('an inventory that still lists the same machines', () => {
  test('changes nothing, in whatever order it lists the machines', () => {
    const next = generated({ machines: machines(10).toReversed(), nodes: currentNodes });
    expect(next).toEqual({ outcome: 'nodes', nodes: currentNodes, reasons: [] });
  });

  test.each([
    ['unreachable', 'NoSchedule'],
    ['retiring', 'NoExecute'],
  ] as const)('a machine that is %s gets the taint for that state, and keeps its role', (state, effect) => {
    const next = generated({
      machines: machinesWith(machine(0, { state }), machine(5, { state })),
      nodes: currentNodes,
    });
    const taints = next.nodes.flatMap((node) => (node['taints'] === undefined ? [] : [[node.address, node['taints']]]));
    const taint = [{ key: 'cke.cybozu.com/state', value: state, effect }];
    expect(taints).toEqual(addresses([0, 5]).map((address) => [address, taint]));
    expect(controlPlanes(next)).toEqual(addresses([0, 1, 2]));
  });
});

describe('control planes', () => {
  test('a control plane that the inventory no longer lists is replaced by a worker node if there is no unused machine', () => {
    const next = generated({ machines: machinesWithout(1), nodes: currentNodes });
    expect(controlPlanes(next)).toEqual(addresses([0, 2, 3]));
    expect(next.reasons).toEqual([
      'remove control plane 10.0.0.2: the inventory no longer lists it',
      'promote worker 10.0.0.4 as control plane: there are 2, and 3 are wanted',
    ]);
  });

  test('an unused machine is preferred to a worker node', () => {
    const next = generated({ machines: [...machinesWithout(1), machine(20)], nodes: currentNodes });
    expect(controlPlanes(next)).toEqual(addresses([0, 2, 20]));
  });

  test('a machine that is not healthy, or has another role, does not become a control plane', () => {
    const ineligible = [machine(20, { state: 'unreachable' }), machine(21, { role: 'ss' })];
    const next = generated({ machines: [...machinesWithout(1), ...ineligible], nodes: currentNodes });
    expect(controlPlanes(next)).toEqual(addresses([0, 2, 3]));
  });

  test('two of three control planes are not replaced at once', () => {
    expect(refusal({ machines: machinesWithout(0, 1), nodes: currentNodes })).toMatchObject({
      got: '1 of 3 control planes would stay',
      want: 'at least 2, the quorum of etcd',
    });
  });

  test('3 → 5 → 3: the unhealthy control plane is demoted first, and stays as a worker node', () => {
    const five = generated({ nodes: currentNodes, controlPlaneCount: 5 });
    expect(controlPlanes(five)).toHaveLength(5);
    const shrunk = generated({ machines: machinesWith(machine(1, { state: 'unhealthy' })), nodes: five.nodes });
    expect(controlPlanes(shrunk)).toHaveLength(3);
    expect(controlPlanes(shrunk)).not.toContain(machine(1).address);
    expect(shrunk.nodes).toHaveLength(10);
    expect(refusal({ nodes: five.nodes, controlPlaneCount: 1 }).got).toBe('1 of 5 control planes would stay');
  });

  test('a user’s taint disqualifies a machine unless it is tolerated; a machine with the taint for spares is preferred', () => {
    const nodeTaints = {
      [machine(3).address]: ['team.example/reserved'],
      [machine(4).address]: ['node.kubernetes.io/unschedulable', 'team.example/tolerated'],
      [machine(9).address]: ['team.example/spare'],
    };
    const controlPlaneLost = { machines: machinesWithout(3 - 2, 5, 6, 7, 8), nodes: currentNodes, nodeTaints };
    expect(controlPlanes(generated({ ...controlPlaneLost, tolerations: ['team.example/tolerated'] }))).toContain(
      machine(4).address,
    );
    const spares = {
      nodeTaints: { [machine(9).address]: ['team.example/spare'] },
      spareTaintKey: 'team.example/spare',
    };
    expect(controlPlanes(generated({ ...controlPlaneLost, ...spares }))).toContain(machine(9).address);
    expect(refusal(controlPlaneLost)).toMatchObject({
      message: 'no machine can become a control plane',
      got: '2 control planes; 3 more machines of role cs are healthy, and all of them have taints',
    });
  });
});

test('the cke.cybozu.com state and master taints do not keep a machine from becoming a control plane', () => {
  const keys = ['cke.cybozu.com/state', 'cke.cybozu.com/master'];
  const nodeTaints = Object.fromEntries(machines(10).map(({ address }) => [address, keys]));
  expect(controlPlanes(generated({ machines: machinesWithout(1), nodes: currentNodes, nodeTaints }))).toHaveLength(3);
});

describe('worker nodes that leave', () => {
  test('a worker node that the inventory no longer lists is removed', () => {
    const next = generated({ machines: machinesWithout(7), nodes: currentNodes });
    expect(next.reasons).toEqual(['remove worker 10.0.0.8: the inventory no longer lists it']);
    expect(next.nodes).toHaveLength(9);
  });

  test('if there are more removals than the limit, they wait for approval while other changes proceed', () => {
    const limits = { maximumRemovals: 1, minimumWorkersRate: 0 };
    const changed = { machines: [...machinesWithout(6, 7), machine(20)], nodes: currentNodes, limits };
    const next = generated(changed);
    expect(next.nodes).toHaveLength(11);
    expect(next.reasons).toEqual([`add worker ${machine(20).address}: the machine is healthy and not in use`]);
    expect(next.withheld).toEqual({
      nodes: addresses([6, 7]),
      because: ['2 workers would be removed, and inventory.maximum_removals is 1'],
    });
    expect(generated(changed, addresses([6])).withheld).toBeDefined();
    const approved = generated(changed, addresses([6, 7]));
    expect(approved.nodes).toHaveLength(9);
    expect(approved.withheld).toBeUndefined();
  });

  test('minimum_workers_rate compares the remaining workers with all machines that have one of the template’s roles', () => {
    const changed = { machines: [...machinesWithout(7), machine(20, { role: 'boot' })], nodes: currentNodes };
    expect(generated({ ...changed, limits: { maximumRemovals: 5, minimumWorkersRate: 60 } }).withheld).toBeUndefined();
    expect(generated({ ...changed, limits: { maximumRemovals: 5, minimumWorkersRate: 61 } }).withheld?.because).toEqual(
      ['6 of 10 machines would be left as workers: 60 %, and constraints.minimum_workers_rate is 61 %'],
    );
  });

  test('retired machines leave one at a time, after five minutes', () => {
    const retired = (secondsInState: number) =>
      machinesWith(machine(5, { state: 'retired', secondsInState }), machine(6, { state: 'retired', secondsInState }));
    expect(generated({ machines: retired(300), nodes: currentNodes }).nodes).toHaveLength(10);
    const next = generated({ machines: retired(301), nodes: currentNodes });
    expect(next.reasons).toEqual(['remove worker 10.0.0.6: the machine is retired']);
  });
});

test.each([
  ['no machine', { machines: [] }, "0 machines, among them 0 of the cluster's 10 nodes"],
  ['fewer than half of the nodes', { machines: machines(4) }, "4 machines, among them 4 of the cluster's 10 nodes"],
  ['no machine, for a new cluster', { machines: [], nodes: [] }, "0 machines, among them 0 of the cluster's 0 nodes"],
])('an inventory response with %s is refused as incomplete', (_case, fields, got) => {
  expect(refusal({ nodes: currentNodes, ...fields })).toMatchObject({
    message: 'the answer of the inventory is incomplete',
    got,
  });
});

test('a node gets labels and annotations from its machine’s inventory entry', () => {
  const full = machine(0, {
    rack: 7,
    indexInRack: 12,
    registeredAt: '2025-02-03T04:05:06.789Z',
    retiresAt: '2030-11-01T00:00:00+09:00',
    labels: { 'sabakan.cke.cybozu.com/product': 'r640', 'cke.cybozu.com/rack': 'lies' },
  });
  const [node] = generated({ machines: [full], controlPlaneCount: 1, now }).nodes;
  expect(node).toEqual({
    address: '10.0.0.1',
    user: 'cke',
    control_plane: true,
    labels: {
      'sabakan.cke.cybozu.com/product': 'r640',
      'cke.cybozu.com/role': 'cs',
      'cke.cybozu.com/rack': '7',
      'cke.cybozu.com/index-in-rack': '12',
      'cke.cybozu.com/register-month': '2025-02',
      'cke.cybozu.com/retire-month': '2030-10',
      'cke.cybozu.com/retire-year': '2030',
      'topology.kubernetes.io/zone': 'rack7',
      'node-role.kubernetes.io/cs': 'true',
      'node-role.kubernetes.io/master': 'true',
      'node-role.kubernetes.io/control-plane': 'true',
    },
    annotations: {
      'cke.cybozu.com/serial': 'S00000',
      'cke.cybozu.com/register-date': '2025-02-03T04:05:06Z',
      'cke.cybozu.com/retire-date': '2030-10-31T15:00:00Z',
    },
  });
});
