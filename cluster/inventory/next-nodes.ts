import { quorum } from '../etcd/quorum.ts';
import { memoByIdentity } from '../memo.ts';
import { bestControlPlane, worstControlPlane, type CandidateFacts } from './choose-control-planes.ts';
import { templateMatches, roleLabel, type FleetTemplate, type NodeTemplate } from './fleet-template.ts';
import type { Machine } from './machine.ts';
import { nodeOfMachine, type NodeEntry } from './node-of-machine.ts';

/**
 * Seconds for which a machine must be `retired` before its worker node is removed. Until then, the inventory (sabakan) may revert the
 * state.
 */
const minimumRetiredSeconds = 300;

export interface FleetFacts extends CandidateFacts {
  template: FleetTemplate;
  machines: readonly Machine[];
  /** `nodes` of the current declaration; empty for a new cluster. */
  nodes: readonly NodeEntry[];
  limits: RemovalLimits;
  /** Required number of control planes. */
  controlPlaneCount: number;
}

export interface RemovalLimits {
  /** Maximum number of worker nodes that one change may remove without approval. */
  maximumRemovals: number;
  /** Removals need approval if fewer than this percentage of all machines would remain as worker nodes. */
  minimumWorkersRate: number;
}

/** Worker node removals that are waiting for approval. */
export interface WithheldRemovals {
  /** Addresses, sorted. */
  nodes: string[];
  /** One sentence for each limit that the removals exceed. */
  because: string[];
}

export type NextNodes =
  | {
      outcome: 'nodes';
      nodes: NodeEntry[];
      /** One sentence for each node that is added, removed, or gets another role. */
      reasons: string[];
      withheld?: WithheldRemovals;
    }
  | { outcome: 'refused'; refusal: InventoryRefusal };

/** Why no declaration is generated: the violated rule, the actual and required numbers, and the fix. */
export interface InventoryRefusal {
  message: string;
  got: string;
  want: string;
  fix: string;
}

/**
 * Computes the cluster's nodes from its inventory. Every healthy machine is used. A control plane is replaced only when the inventory no
 * longer lists it. The same facts always give the same nodes. `approved` lists the addresses of worker nodes whose removal a person has
 * approved.
 */
export function nextNodes(facts: FleetFacts, approved: readonly string[] = []): NextNodes {
  const refusal = incompleteInventoryRefusal(facts);
  if (refusal !== undefined) return { outcome: 'refused', refusal };
  const controlPlanes = nextControlPlanes(facts);
  if (controlPlanes.outcome === 'refused') return controlPlanes;
  const { machines, reasons } = controlPlanes;
  const workers = nextWorkers(facts, { controlPlanes: new Set(machines.map(({ address }) => address)), approved });
  return {
    outcome: 'nodes',
    nodes: [
      ...machines.map((machine) => nodeOfMachine(machine, facts.template.controlPlane, 'control plane')),
      ...workers.nodes,
    ],
    reasons: [...reasons, ...workers.reasons],
    ...(workers.withheld && { withheld: workers.withheld }),
  };
}

/**
 * Refuses an inventory that is empty or lists fewer than half of the cluster's nodes. Such an inventory is considered broken, so the
 * nodes that it omits must not be removed.
 */
function incompleteInventoryRefusal({ machines, nodes }: FleetFacts): InventoryRefusal | undefined {
  const listed = new Set(machines.map(({ address }) => address));
  const found = nodes.filter(({ address }) => listed.has(address)).length;
  if (machines.length > 0 && found * 2 >= nodes.length) return undefined;
  return {
    message: 'the answer of the inventory is incomplete',
    got: `${machines.length} machines, among them ${found} of the cluster's ${nodes.length} nodes`,
    want: nodes.length === 0 ? 'at least one machine' : `at least half of the cluster's ${nodes.length} nodes`,
    fix: 'correct the inventory or its query; to remove the nodes anyway: cke-client apply cluster.yaml',
  };
}

type NextControlPlanes =
  { outcome: 'chosen'; machines: Machine[]; reasons: string[] } | Extract<NextNodes, { outcome: 'refused' }>;

function nextControlPlanes(facts: FleetFacts): NextControlPlanes {
  const { machines, nodes, template, controlPlaneCount: wanted, now } = facts;
  const currentControlPlanes = nodes.filter((node) => node.control_plane === true).map(({ address }) => address);
  const declared = new Set(nodes.map(({ address }) => address));
  const byAddress = new Map(machines.map((machine) => [machine.address, machine]));
  const chosen = currentControlPlanes.flatMap((address) => byAddress.get(address) ?? []);
  const reasons = currentControlPlanes
    .filter((address) => !byAddress.has(address))
    .map((address) => `remove control plane ${address}: the inventory no longer lists it`);

  while (chosen.length < wanted) {
    const candidates = machines.filter(
      (machine) =>
        machine.state === 'healthy' && templateMatches(template.controlPlane, machine) && !chosen.includes(machine),
    );
    const unused = candidates.filter(({ address }) => !declared.has(address));
    const best = bestControlPlane(unused, chosen, facts) ?? bestControlPlane(candidates, chosen, facts);
    if (best === undefined)
      return refused(noCandidateRefusal(facts, { left: chosen.length, healthy: candidates.length }));
    const verb = declared.has(best.address) ? 'promote worker' : 'add';
    reasons.push(`${verb} ${best.address} as control plane: there are ${chosen.length}, and ${wanted} are wanted`);
    chosen.push(best);
  }
  while (chosen.length > wanted) {
    const worst = worstControlPlane(chosen, now);
    if (worst === undefined) break;
    reasons.push(`demote control plane ${worst.address}: there are ${chosen.length}, and ${wanted} are wanted`);
    chosen.splice(chosen.indexOf(worst), 1);
  }

  const staying = chosen.filter(({ address }) => currentControlPlanes.includes(address)).length;
  if (currentControlPlanes.length > 0 && staying < quorum(currentControlPlanes.length))
    return refused(quorumLossRefusal(currentControlPlanes.length, staying));
  return { outcome: 'chosen', machines: chosen, reasons };
}

const refused = (refusal: InventoryRefusal): NextControlPlanes => ({ outcome: 'refused', refusal });

function noCandidateRefusal(
  { template, controlPlaneCount }: FleetFacts,
  { left, healthy }: { left: number; healthy: number },
): InventoryRefusal {
  const role = template.controlPlane.labels[roleLabel];
  const healthyText = `${healthy} more machines${role === undefined ? '' : ` of role ${role}`} are healthy`;
  return {
    message: 'no machine can become a control plane',
    got: `${left} control planes; ${healthyText}${healthy === 0 ? '' : ', and all of them have taints'}`,
    want: `${controlPlaneCount} control planes (constraints.control_plane_count)`,
    fix: 'add a healthy machine to the inventory, or list the taint keys in control_plane_tolerations',
  };
}

function quorumLossRefusal(before: number, staying: number): InventoryRefusal {
  return {
    message: 'too many control planes would be replaced at once',
    got: `${staying} of ${before} control planes would stay`,
    want: `at least ${quorum(before)}, the quorum of etcd`,
    fix: 'change constraints.control_plane_count by 2 at a time; if machines are lost, bring one back or restore etcd: docs/operate/backups.md',
  };
}

interface WorkerContext {
  /** Addresses of the control planes. */
  controlPlanes: ReadonlySet<string>;
  approved: readonly string[];
}

interface NextWorkers {
  nodes: NodeEntry[];
  reasons: string[];
  withheld?: WithheldRemovals;
}

function nextWorkers(facts: FleetFacts, { controlPlanes, approved }: WorkerContext): NextWorkers {
  const { machines, nodes, template } = facts;
  const byAddress = new Map(machines.map((machine) => [machine.address, machine]));
  const declared = new Set(nodes.map(({ address }) => address));
  // A former control plane becomes a worker if there is a worker template for its machine's role.
  const currentWorkers = nodes.filter(
    ({ address, control_plane }) =>
      !controlPlanes.has(address) &&
      (control_plane !== true || workerTemplate(byAddress.get(address), template) !== undefined),
  );
  const joining = machines
    .filter(({ address, state }) => state === 'healthy' && !declared.has(address) && !controlPlanes.has(address))
    .toSorted((a, b) => (a.serial < b.serial ? -1 : 1))
    .flatMap((machine) => workerOf(machine, template) ?? []);

  const leaving = leavingWorkers(currentWorkers, byAddress, template);
  const because = exceededLimits(facts, {
    leaving: leaving.size,
    left: currentWorkers.length + joining.length - leaving.size,
  });
  const isAllowed = because.length === 0 || [...leaving.keys()].every((address) => approved.includes(address));
  const staying = isAllowed ? currentWorkers.filter(({ address }) => !leaving.has(address)) : currentWorkers;
  return {
    nodes: [...staying.map((node) => workerOf(byAddress.get(node.address), template) ?? node), ...joining],
    reasons: [
      ...(isAllowed ? [...leaving].map(([address, why]) => `remove worker ${address}: ${why}`) : []),
      ...joining.map(({ address }) => `add worker ${address}: the machine is healthy and not in use`),
    ],
    ...(!isAllowed && { withheld: { nodes: [...leaving.keys()].toSorted(), because } }),
  };
}

/** The worker template for a machine; undefined when the inventory does not list the machine, or when no template matches its role. */
const workerTemplate = (machine: Machine | undefined, { workers }: FleetTemplate): NodeTemplate | undefined =>
  machine && workers.find((one) => templateMatches(one, machine));

/** Cached, because one run needs the node entries of thousands of machines several times. */
const cachedWorkerEntry = memoByIdentity((template: NodeTemplate) =>
  memoByIdentity((machine: Machine) => nodeOfMachine(machine, template, 'worker')),
);

function workerOf(machine: Machine | undefined, fleet: FleetTemplate): NodeEntry | undefined {
  const template = workerTemplate(machine, fleet);
  return machine && template && cachedWorkerEntry(template)(machine);
}

/**
 * Returns the worker nodes to remove, as a map from address to reason. Each inventory run removes at most one `retired` machine.
 */
function leavingWorkers(
  workers: readonly NodeEntry[],
  byAddress: ReadonlyMap<string, Machine>,
  template: FleetTemplate,
): Map<string, string> {
  const leaving = new Map<string, string>();
  let retired = 0;
  for (const { address } of workers) {
    const machine = byAddress.get(address);
    if (machine === undefined) leaving.set(address, 'the inventory no longer lists it');
    else if (workerTemplate(machine, template) === undefined)
      leaving.set(address, `the template has no worker of role ${machine.role ?? 'none'}`);
    else if (machine.state === 'retired' && machine.secondsInState > minimumRetiredSeconds && retired++ === 0)
      leaving.set(address, 'the machine is retired');
  }
  return leaving;
}

/** Describes each removal limit that the change exceeds. `left` is the number of workers after the change. */
function exceededLimits(
  { machines, nodes, template, limits }: FleetFacts,
  { leaving, left }: { leaving: number; left: number },
): string[] {
  if (leaving === 0) return [];
  const { maximumRemovals, minimumWorkersRate } = limits;
  const matching = machines.filter((machine) =>
    [template.controlPlane, ...template.workers].some((one) => templateMatches(one, machine)),
  );
  const total = new Set([...matching, ...nodes].map(({ address }) => address)).size;
  const rate = Math.floor((left / total) * 100);
  return [
    ...(leaving > maximumRemovals
      ? [`${leaving} workers would be removed, and inventory.maximum_removals is ${maximumRemovals}`]
      : []),
    ...(rate < minimumWorkersRate
      ? [
          `${left} of ${total} machines would be left as workers: ${rate} %, and constraints.minimum_workers_rate is ${minimumWorkersRate} %`,
        ]
      : []),
  ];
}
