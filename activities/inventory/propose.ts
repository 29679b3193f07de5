import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { InventorySettings } from '../../cluster/declaration/schema/inventory-schema.ts';
import {
  nodeEntries,
  parseAcceptedTemplate,
  type InventoryTemplate,
} from '../../cluster/declaration/inventory-template.ts';
import { CkeError } from '../../cluster/errors.ts';
import { withUnrecordedMembers } from '../../cluster/etcd/membership/unrecorded-members.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import type { Machine } from '../../cluster/inventory/machine.ts';
import {
  nextNodes,
  type FleetFacts,
  type InventoryRefusal,
  type NextNodes,
} from '../../cluster/inventory/next-nodes.ts';
import { updatesBetween } from '../../cluster/inventory/updates.ts';
import type { Observation } from '../../cluster/observation.ts';
import { viewCluster } from '../../cluster/view.ts';
import { shortHashOf } from '../approvals/approvals.ts';
import { findChangeProblems } from '../apply/change-rules.ts';
import type { InventoryOrder } from '../contracts/inventory.ts';
import {
  declarationOf,
  declarationWithoutTrustedCas,
  requireValidEdit,
  type NextDeclaration,
} from '../reconcile/declarations.ts';
import type { ClusterObserver } from '../reconcile/observe/deps.ts';
import type { PutDeclarationOptions, StoredDeclaration } from '../store/declarations.ts';
import { noInventoryError, type StoredTemplate } from './inventory-store.ts';
import type { Store } from '../store/store.ts';
import { generatedDeclaration, isGenerated } from './generated-declaration.ts';
import { missingHostKeysRefusal, withHostKeys, type ListedMachine } from './host-keys.ts';
import { listMachines } from './list-machines.ts';

export interface InventoryDeps {
  store: Pick<Store, 'declarations' | 'inventory' | 'records' | 'repairs'>;
  look: ClusterObserver;
  /** Lists the machines of the inventory. */
  machinesOf?: (settings: InventorySettings) => Promise<ListedMachine[]>;
}

export interface Proposal {
  run: InventoryRun;
  /** The next declaration. Absent if nothing changes, or if the change is refused. */
  accept?: { text: string; judged: Required<Omit<PutDeclarationOptions, 'by'>> };
  /** The inventory's machines, and the cluster settings from the template. Absent if the inventory was not queried. */
  fleet?: { machines: Machine[]; declaration: Declaration };
}

/**
 * Generates the next declaration from the inventory, and checks it against the same rules as a declaration that an operator applies.
 * @throws CkeError InventoryFailed
 * @throws CkeError InvalidRequest if the cluster has no template
 * @throws CkeError ApprovalRefused if the approved removals differ from the pending removals
 */
export async function proposeDeclaration(deps: InventoryDeps, order: InventoryOrder): Promise<Proposal> {
  const { store, machinesOf = listMachines } = deps;
  const { cluster, approved } = order;
  const at = new Date().toISOString();
  const [stored, latest] = await Promise.all([
    store.inventory.template(cluster),
    store.declarations.get(cluster, 'latest'),
  ]);
  const template = stored && parseAcceptedTemplate({ ...latest, text: stored.text });
  if (stored === undefined || template === undefined) throw noInventoryError(cluster);
  const earlyRefusal = latest === undefined ? refuseScheduledCreation(order) : refuseIfEditedByHand(stored, latest);
  if (earlyRefusal !== undefined) return { run: { at, outcome: 'refused', refusal: earlyRefusal } };

  const observe = observeLazily(deps.look, cluster, latest);
  const machines = await machinesOf(template.inventory);
  const fleet = { machines, declaration: template.declaration };
  const refuse = (refusal: InventoryRefusal): Proposal => ({ run: { at, outcome: 'refused', refusal }, fleet });
  const facts = await withNodeTaints(factsOf(template, machines, latest), observe);
  const appliedRemovals = await alreadyAppliedRemovals(store, order, latest);
  const next = nextNodesWithApproval(facts, appliedRemovals ? undefined : approved);
  if (next.outcome === 'refused') return refuse(next.refusal);

  const { nodes, reasons, withheld } = next;
  const runSummary = {
    at,
    machines: machines.length,
    ...(withheld && { withheld: { ...withheld, fingerprint: shortHashOf(withheld.nodes.join()) } }),
  };
  const text = generatedDeclaration(stored.text, withHostKeys(nodes, { machines, nodes: facts.nodes }));
  if (text === latest?.text && appliedRemovals)
    return { run: { ...runSummary, outcome: 'changed', reasons: appliedRemovals, revision: latest.revision }, fleet };
  if (text === latest?.text) return { run: { ...runSummary, outcome: 'unchanged', reasons: [] }, fleet };
  const checked = await checkCandidate(store, { cluster, latest, text, observe, inventory: template.inventory });
  if ('refusal' in checked) return refuse(checked.refusal);
  // List added nodes last: there may be hundreds of them, and only the first 30 changes are displayed.
  const changes = [...checked.updates, ...reasons];
  return {
    run: { ...runSummary, outcome: 'changed', reasons: changes.length > 0 ? changes : [textOnlyChangeReason] },
    accept: {
      text,
      judged: {
        templateBy: stored.by,
        kubernetesVersion: checked.declaration.kubernetes_version,
        defaults: checked.declaration.defaults,
        expectedRevision: latest?.revision ?? 0,
      },
    },
    fleet,
  };
}

const textOnlyChangeReason = 'rewrite the declaration: only its text changes, all settings stay the same';

/**
 * Refuses a scheduled run if the cluster has no declaration. Only a run that an operator starts may create a cluster, or recreate a
 * destroyed cluster.
 */
function refuseScheduledCreation({ cluster, by }: InventoryOrder): InventoryRefusal | undefined {
  if (by !== undefined) return undefined;
  return {
    message: `${cluster} is not built yet`,
    got: 'no declaration',
    want: 'a first inventory run that is started by an operator',
    fix: `cke-client inventory run --cluster ${cluster}`,
  };
}

/** Refuses to overwrite a declaration that a person has applied since the template was set. */
function refuseIfEditedByHand({ replaces }: StoredTemplate, latest: StoredDeclaration): InventoryRefusal | undefined {
  const { revision, by, text } = latest;
  if (isGenerated(text) || revision <= replaces) return undefined;
  return {
    message: 'the declaration was changed by hand',
    got: `revision ${revision} by ${by}`,
    want: 'a declaration that was generated from the inventory',
    fix: 'copy the change into the template if you want to keep it, then run: cke-client inventory set template.yaml',
  };
}

function factsOf(
  { fleet, declaration, inventory }: InventoryTemplate,
  machines: Machine[],
  latest: StoredDeclaration | undefined,
): FleetFacts {
  const { constraints, control_plane_tolerations: tolerations, sabakan } = declaration;
  return {
    template: fleet,
    machines,
    nodes: latest === undefined ? [] : nodeEntries(latest.text),
    limits: {
      maximumRemovals: inventory.maximum_removals,
      minimumWorkersRate: constraints.minimum_workers_rate,
    },
    controlPlaneCount: constraints.control_plane_count,
    nodeTaints: {},
    tolerations,
    ...(sabakan && { spareTaintKey: sabakan.spare_node_taint_key }),
    now: new Date(),
  };
}

interface ObservedCluster {
  declaration: Declaration;
  revision: number;
  observation: Observation;
}

/** Observes the cluster when first needed, and only once: with many nodes an observation is expensive. */
function observeLazily(
  observer: ClusterObserver,
  cluster: string,
  latest: StoredDeclaration | undefined,
): () => Promise<ObservedCluster> {
  let cached: Promise<ObservedCluster> | undefined;
  const observe = async (): Promise<ObservedCluster> => {
    if (latest === undefined) throw new TypeError(`${cluster} has no declaration to look at`);
    const declaration = declarationOf(cluster, latest);
    return { declaration, revision: latest.revision, observation: withUnrecordedMembers(await observer(declaration)) };
  };
  return () => (cached ??= observe());
}

/** Adds the taints of the live Node objects to `facts`, but only if the control planes would change. No other decision uses the taints. */
async function withNodeTaints(facts: FleetFacts, observe: () => Promise<ObservedCluster>): Promise<FleetFacts> {
  const next = nextNodes(facts);
  const before = controlPlaneAddressesText(facts.nodes);
  if (facts.nodes.length === 0 || next.outcome === 'refused' || controlPlaneAddressesText(next.nodes) === before)
    return facts;
  const { declaration, observation } = await observe();
  const { kubernetes } = observation;
  if (kubernetes.state === 'unobservable')
    throw new CkeError({
      code: 'KubernetesUnavailable',
      message: 'can’t choose control planes, because the node taints can’t be read',
      got: kubernetes.because,
      fix: 'cke-client status',
      remedy: 'retry',
    });
  const taints = new Map(kubernetes.nodes.map((node) => [node.name, node.taints.map(({ key }) => key)]));
  const nodeTaints = declaration.nodes.flatMap(({ name, address }) => {
    const keys = taints.get(name);
    return keys === undefined ? [] : [[address, keys] as const];
  });
  return { ...facts, nodeTaints: Object.fromEntries(nodeTaints) };
}

const controlPlaneAddressesText = (nodes: FleetFacts['nodes']): string =>
  nodes
    .filter((node) => node.control_plane === true)
    .map(({ address }) => address)
    .toSorted()
    .join();

/**
 * Detects whether the latest revision has already removed exactly the worker nodes whose removal was approved. That happens if an earlier
 * attempt of this run stored the revision and then failed. Returns one description per removal in that case, and undefined otherwise.
 */
async function alreadyAppliedRemovals(
  { declarations }: InventoryDeps['store'],
  { cluster, approved, by = 'a person' }: InventoryOrder,
  latest: StoredDeclaration | undefined,
): Promise<string[] | undefined> {
  if (approved === undefined || latest === undefined) return undefined;
  const before = await declarations.get(cluster, latest.revision - 1);
  const remaining = new Set(nodeEntries(latest.text).map(({ address }) => address));
  const removed = nodeEntries(before?.text ?? '')
    .filter(({ address, control_plane }) => control_plane !== true && !remaining.has(address))
    .map(({ address }) => address)
    .toSorted();
  if (!shortHashOf(removed.join()).startsWith(approved.toLowerCase())) return undefined;
  return removed.map((address) => `remove worker ${address}: ${by} has approved it`);
}

/** @throws CkeError ApprovalRefused when the pending removals differ from the approved removals */
function nextNodesWithApproval(facts: FleetFacts, approved: string | undefined): NextNodes {
  const next = nextNodes(facts);
  if (approved === undefined || next.outcome === 'refused') return next;
  const pendingFingerprint = next.withheld && shortHashOf(next.withheld.nodes.join());
  if (next.withheld && pendingFingerprint?.startsWith(approved.toLowerCase()))
    return nextNodes(facts, next.withheld.nodes);
  throw new CkeError({
    code: 'ApprovalRefused',
    message: `no removal with the fingerprint ${approved} is waiting for approval`,
    got:
      pendingFingerprint === undefined
        ? 'no pending removal'
        : `a pending removal with the fingerprint ${pendingFingerprint}`,
    fix: 'cke-client inventory plan shows the pending removals',
    remedy: 'never',
  });
}

interface Candidate {
  cluster: string;
  latest: StoredDeclaration | undefined;
  text: string;
  observe: () => Promise<ObservedCluster>;
  inventory: InventorySettings;
}

async function checkCandidate(
  store: InventoryDeps['store'],
  { cluster, latest, text, observe, inventory }: Candidate,
): Promise<{ declaration: Declaration; updates: string[] } | { refusal: InventoryRefusal }> {
  const declaration = parseGeneratedText({ cluster, latest, text });
  if ('refusal' in declaration) return declaration;
  const accepted = latest && declarationWithoutTrustedCas(cluster, latest);
  const refusal = missingHostKeysRefusal({ accepted, proposed: declaration, inventory });
  if (refusal !== undefined) return { refusal };
  const deps = {
    store,
    view: async () => viewCluster(await observe()),
    // Pretend that an operation is running, so that the change rules refuse every downgrade. Even if no node runs the version
    // that is declared now, a real operation may start deploying it at any moment.
    operation: async () => 'running' as const,
  };
  const [problem] = await findChangeProblems(deps, { accepted, proposed: declaration });
  if (problem === undefined) return { declaration, updates: accepted ? updatesBetween(accepted, declaration) : [] };
  const { got, want, hint: fix } = problem;
  return { refusal: { message: 'a safety rule refuses the change', got, want, fix } };
}

function parseGeneratedText(next: NextDeclaration): Declaration | { refusal: InventoryRefusal } {
  let machines: ReturnType<typeof nodeEntries> | undefined;
  const describePath = (path: string) =>
    path.replace(/^\/nodes\/(\d+)/u, (_all, index: string) => {
      machines ??= nodeEntries(next.text);
      return `machine ${machines[Number(index)]?.address ?? index}: `;
    });
  try {
    return requireValidEdit(next, describePath);
  } catch (error) {
    if (!(error instanceof CkeError) || error.complaint.code !== 'DeclarationRefused') throw error;
    const got = error.complaint.got ?? error.message;
    const fix = 'correct the machine in the inventory, or the template';
    return { refusal: { message: 'the generated declaration is refused', got, want: 'a valid cluster.yaml', fix } };
  }
}
