import { env } from 'node:process';
import { expect, test } from 'vitest';
import { validateChange } from '../../cluster/declaration/rules/changes.ts';
import { generatedText, parseTemplate } from '../../cluster/declaration/inventory-template.ts';
import { nodeSchema } from '../../cluster/declaration/schema/node-schema.ts';
import { accepted } from '../../cluster/declaration/testing/minimal.ts';
import { memoByIdentity } from '../../cluster/memo.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import { nextNodes, type FleetFacts } from '../../cluster/inventory/next-nodes.ts';
import type { NodeEntry } from '../../cluster/inventory/node-of-machine.ts';
import { facts, machine } from '../../cluster/inventory/testing/fleet-facts.ts';
import { seededRandom } from '../simulation/model/world.ts';

/** To override: CKE_INVENTORY_MACHINES=100 CKE_INVENTORY_SEED=7 vitest run --project unit test/unit/inventory-year.test.ts */
const machineCount = Number(env['CKE_INVENTORY_MACHINES'] ?? 1000);
const seed = Number(env['CKE_INVENTORY_SEED'] ?? 1);

const dayMs = 86_400_000;
const begin = Date.parse('2026-01-01T00:00:00Z');
const perRack = 20;
const wantedControlPlanes = 7;

/** With 1000 machines, each limit is hit on some days: 4 removals can violate `minimumWorkersRate`, and 6 exceed `maximumRemovals`. */
const limits = { maximumRemovals: 5, minimumWorkersRate: 99 };
const templateText = `name: prod
service_subnet: 10.96.0.0/16
constraints: {control_plane_count: ${wantedControlPlanes}, minimum_workers_rate: ${limits.minimumWorkersRate}}
inventory: {command: [machines], maximum_removals: ${limits.maximumRemovals}}
nodes:
  - {user: cke, control_plane: true}
  - {user: cke}
`;

function parseFleetTemplate(template: string): FleetFacts['template'] {
  const parsing = parseTemplate(template);
  if (parsing.outcome === 'refused') throw new Error(JSON.stringify(parsing.problems));
  return parsing.template.fleet;
}
const template = parseFleetTemplate(templateText);

/** `secondsInState` of a machine that has just retired. After so short a time, the machine is not yet removed from the cluster. */
const justRetiredSeconds = 100;

/** Every this many days, the generated declaration is validated like a hand-written declaration. Daily would be too slow. */
const validateEveryDays = 120;

const controlPlanes = (nodes: readonly NodeEntry[]) =>
  nodes.flatMap(({ address, control_plane }) => (control_plane === true ? [address] : []));

/**
 * Returns a function that simulates one day: machines fail, recover, die or retire, racks lose power, and new machines replace the
 * lost ones.
 */
function createDaySimulator() {
  const random = seededRandom(seed);
  let nextMachineNumber = machineCount;
  const newMachine = (number: number, today: number): Machine => {
    const retiresAt = new Date(today + (30 + random() * 1500) * dayMs).toISOString();
    return machine(number, { rack: Math.floor(number / perRack), retiresAt });
  };
  let machines = Array.from({ length: machineCount }, (_, number) => newMachine(number, begin));
  return (today: number): Machine[] => {
    const unpoweredRack = random() < 0.03 ? Math.floor((random() * nextMachineNumber) / perRack) : undefined;
    machines = machines.flatMap((one): Machine[] => {
      const daysOverdue = (today - Date.parse(one.retiresAt ?? '')) / dayMs;
      if (daysOverdue > 20 || random() < 0.003) return [newMachine(nextMachineNumber++, today)];
      if (daysOverdue > 10)
        return [{ ...one, state: 'retired', secondsInState: daysOverdue > 11 ? 86_400 : justRetiredSeconds }];
      if (daysOverdue > 0) return [{ ...one, state: 'retiring' }];
      if (one.rack === unpoweredRack || random() < 0.002) return [{ ...one, state: 'unreachable' }];
      if (random() < 0.002) return [{ ...one, state: 'unhealthy' }];
      return [random() < 0.3 && one.state !== 'healthy' ? { ...one, state: 'healthy' } : one];
    });
    return machines;
  };
}

/** Memoized, because most node entries do not change for months. */
const textOf = memoByIdentity((node: NodeEntry) => JSON.stringify(node));
const problemsOf = memoByIdentity((node: NodeEntry) => nodeSchema.safeParse(node).error?.issues ?? []);
const declarationOf = memoByIdentity((nodes: readonly NodeEntry[]) => accepted(generatedText(templateText, nodes)));

test(`a year of ${machineCount} machines, seed ${seed}: each change is valid, within its limits, and keeps etcd’s quorum`, () => {
  const simulateDay = createDaySimulator();
  let nodes: readonly NodeEntry[] = [];
  const counts = { changes: 0, withheld: 0, replacedControlPlanes: 0, validations: 0 };

  /** Applies the inventory once and checks the result. Withheld changes are treated as approved by a person. */
  const applyInventory = (fleetFacts: FleetFacts): 'changed' | 'unchanged' | 'refused' => {
    const before = controlPlanes(nodes);
    const unapproved = nextNodes(fleetFacts);
    if (unapproved.outcome === 'refused') {
      const found = new Set(fleetFacts.machines.map(({ address }) => address));
      const lost = before.filter((address) => !found.has(address)).length;
      expect(lost, unapproved.refusal.message).toBeGreaterThan(before.length / 2);
      return 'refused';
    }
    const next = unapproved.withheld === undefined ? unapproved : nextNodes(fleetFacts, unapproved.withheld.nodes);
    if (next.outcome === 'refused') throw new Error('an approval led to a refusal');
    if (unapproved.withheld !== undefined) counts.withheld += 1;
    const isAsBefore = (node: NodeEntry, index: number) => textOf(node) === (nodes[index] && textOf(nodes[index]));
    if (next.nodes.length === nodes.length && next.nodes.every(isAsBefore)) return 'unchanged';

    const listed = new Set(unapproved.nodes.map(({ address }) => address));
    const after = controlPlanes(next.nodes);
    const removed = nodes.filter(({ address }) => !listed.has(address) && !before.includes(address));
    const staying = before.filter((address) => after.includes(address)).length;
    expect(removed.length).toBeLessThanOrEqual(limits.maximumRemovals);
    if (removed.length > 0) {
      const all = new Set([...fleetFacts.machines, ...nodes].map(({ address }) => address)).size;
      const workers = unapproved.nodes.length - wantedControlPlanes;
      expect((workers / all) * 100).toBeGreaterThanOrEqual(limits.minimumWorkersRate);
    }
    expect(after).toHaveLength(wantedControlPlanes);
    expect(staying).toBeGreaterThanOrEqual(before.length === 0 ? 0 : Math.floor(before.length / 2) + 1);
    expect(next.nodes.flatMap(problemsOf)).toEqual([]);
    expect(new Set(next.nodes.map(({ address }) => address)).size).toBe(next.nodes.length);
    if (nodes.length > 0 && ((fleetFacts.now.getTime() - begin) / dayMs) % validateEveryDays === 0) {
      expect(validateChange(declarationOf(nodes), declarationOf(next.nodes))).toEqual([]);
      counts.validations += 1;
    }

    counts.changes += 1;
    counts.replacedControlPlanes += before.length - staying;
    nodes = next.nodes;
    return 'changed';
  };

  for (let today = begin; today < begin + 365 * dayMs; today += dayMs) {
    const currentFacts = (): FleetFacts =>
      facts({ template, machines, nodes, limits, controlPlaneCount: wantedControlPlanes, now: new Date(today) });
    const machines = simulateDay(today);
    const before = new Set(nodes.map(({ address }) => address));
    let outcome = applyInventory(currentFacts());
    for (let passes = 0; outcome === 'changed' && passes < 20; passes += 1) outcome = applyInventory(currentFacts());
    if (outcome === 'refused') continue;
    expect(outcome).toBe('unchanged');
    const used = new Set(nodes.map(({ address }) => address));
    expect(machines.filter(({ state, address }) => state === 'healthy' && !used.has(address))).toEqual([]);
    const isGone = ({ state, secondsInState }: Machine) => state === 'retired' && secondsInState !== justRetiredSeconds;
    const kept = new Set(machines.flatMap((one) => (isGone(one) ? [] : [one.address])));
    expect(nodes.filter(({ address, control_plane }) => control_plane !== true && !kept.has(address))).toEqual([]);
    expect([...before].filter((address) => kept.has(address) && !used.has(address))).toEqual([]);
  }
  expect(counts.changes).toBeGreaterThan(100);
  expect(counts.replacedControlPlanes).toBeGreaterThan(0);
  expect(counts.withheld).toBeGreaterThan(0);
  expect(counts.validations).toBeGreaterThan(0);
});
