import type { ApprovalFacts } from '../approvals/approval.ts';
import { lifetimesOf, whyRenew } from '../certificates/expiry.ts';
import { heldCertificates } from '../certificates/held.ts';
import { certificateReloadMethod } from '../certificates/holders.ts';
import type { componentSpec } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import { imageFromSpecLabel } from '../components/image-from-label.ts';
import { driftOnNode } from '../components/rollout/node-drift.ts';
import { conditionOf, isRunning } from '../components/rollout/placement.ts';
import type { Placement } from '../components/rollout/placement.ts';
import { wantedSpec } from '../components/rollout/wanted-spec.ts';
import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { controlPlanes, workerNodesOf } from '../declaration/nodes.ts';
import { memoByIdentity } from '../memo.ts';
import type { ContainerObservation, Observation, ObservedNode } from '../observation.ts';
import type { Blocker, Wait } from '../plan.ts';
import type { Step, SetAside } from './step.ts';

export interface Facts {
  declaration: Declaration;
  observation: Observation;
  /** The steps that have failed in this operation. */
  setAside: SetAside[];
  /** The recorded answers to approval requests. If this field is absent, every step that needs approval waits. */
  approvals?: ApprovalFacts;
  /** Compares a container with the wanted spec. A caller that compares the same containers repeatedly may pass a caching function. */
  compare?: CompareSpec;
  /** Reads the image from a container's spec label. A caller may pass a caching function. */
  readImage?: typeof imageFromSpecLabel;
  /** A cache of `placements` for one decision, since many rules need the same results. decide() begins with an empty map. */
  placementCache?: PlacementCache;
}

export type PlacementCache = Map<Component, Map<NodeDeclaration, Placement | undefined>>;

/** How the spec in a container's label differs from the wanted spec; undefined when they are equal. */
export type CompareSpec = (
  wanted: Parameters<typeof componentSpec>[0],
  label: string | undefined,
) => string | undefined;

/** Why something has to wait. Code reads the fields; only people read `because`. */
export interface Reason {
  /** Stable name of the condition. Reasons of one kind are merged if they hold for many nodes. */
  kind: string;
  because: string;
  /** The nodes that cause it. */
  nodes?: string[];
  /** What a component or Kubernetes said, if `because` quotes it. Reasons with different quotes are not merged. */
  quote?: string | undefined;
}

/** A blocker as a rule reports it. It needs a `kind` only if its gate and code have several reasons. */
export type FoundBlocker = Blocker & Partial<Reason>;

/** A wait as a rule reports it. */
export type FoundWait = Wait & Reason & { component?: Component };

/** The steps, blockers and waits that one rule adds to the plan. */
export interface Contribution {
  steps: Step[];
  blockers: FoundBlocker[];
  waits: FoundWait[];
  /** Work that waits for other work. Reported as a wait while the plan makes progress, and as a blocker otherwise. */
  held: HeldWork[];
}

/** Work on one component of a node that waits for other work. */
export interface HeldWork extends Reason {
  /** The id of the rule or check that delays the work, such as `A-01`. */
  gate: string;
  node: string;
  component: Component;
}

/** A rule of decide(). It takes facts and returns steps with their reasons. It must be pure, and must return a result for every input. */
export type PlanningRule = (facts: Facts) => Contribution;

export const nothing: Contribution = { steps: [], blockers: [], waits: [], held: [] };

export function combine(all: Contribution[]): Contribution {
  const contributions = all.filter((one) => one !== nothing);
  if (contributions.length === 0) return nothing;
  return {
    steps: contributions.flatMap(({ steps }) => steps),
    blockers: contributions.flatMap(({ blockers }) => blockers),
    waits: contributions.flatMap(({ waits }) => waits),
    held: contributions.flatMap(({ held }) => held),
  };
}

/** The image that a container was created from, according to its label. */
export function imageOf({ readImage = imageFromSpecLabel }: Facts, container: ContainerObservation | undefined) {
  return readImage(container?.spec);
}

const failedStepsByNode = memoByIdentity((all: SetAside[]) => Map.groupBy(all, ({ node }) => node));

/**
 * Returns the steps that have failed on a node in this operation. If `node` is undefined, returns the failed steps that belong to no
 * single node.
 */
export function setAsideOn({ setAside }: Pick<Facts, 'setAside'>, node: string | undefined): SetAside[] {
  return setAside.length === 0 ? setAside : (failedStepsByNode(setAside).get(node) ?? []);
}

/** The node as observed, or undefined when it can't be reached or could not be prepared. */
export function usableNode(facts: Facts, name: string): ObservedNode | undefined {
  const seen = facts.observation.nodes[name];
  if (seen?.state !== 'observed') return undefined;
  return setAsideOn(facts, name).some(({ step }) => step === 'prepare-nodes') ? undefined : seen;
}

/**
 * Whether the preflight checks have passed and the helper container that writes files exists. Until then, no other step may touch the
 * node.
 */
export function isPrepared(node: ObservedNode): boolean {
  return node.preflight === 'passed';
}

/**
 * Returns the component's placement on each of `nodes`. A node that is unusable or not prepared is skipped, unless a step for the
 * component has failed there.
 */
export function placements(facts: Facts, component: Component, nodes: NodeDeclaration[]): Placement[] {
  const cache = facts.placementCache?.get(component) ?? new Map<NodeDeclaration, Placement | undefined>();
  facts.placementCache?.set(component, cache);
  const found: Placement[] = [];
  for (const node of nodes) {
    if (!cache.has(node)) cache.set(node, placementOn(facts, component, node));
    const placement = cache.get(node);
    if (placement !== undefined) found.push(placement);
  }
  return found;
}

function placementOn(facts: Facts, component: Component, node: NodeDeclaration): Placement | undefined {
  const failedStep = setAsideOn(facts, node.name).find(
    (entry) => entry.component === component && entry.step !== 'renew-certificates',
  );
  const isPaused = facts.observation.records.leases?.[node.name] !== undefined;
  const seen = usableNode(facts, node.name);
  if (seen === undefined || !isPrepared(seen))
    return (
      failedStep && {
        node,
        component,
        container: undefined,
        condition: 'absent',
        drift: undefined,
        isPaused,
        failedStep,
      }
    );
  const container = seen.containers[component];
  const difference = container && differenceOf(facts, { node, component, container, seen });
  const condition = conditionOf(container);
  return { node, component, container, condition, drift: undefined, isPaused, failedStep, ...difference };
}

interface ObservedContainer {
  node: NodeDeclaration;
  component: Component;
  container: ContainerObservation;
  seen: ObservedNode;
}

/** How the container differs from the wanted spec, and whether new files are enough or the container has to be recreated. */
function differenceOf(facts: Facts, observed: ObservedContainer): Pick<Placement, 'drift' | 'renewal'> {
  const drift = driftOf(facts, observed);
  if (drift !== undefined) return { drift };
  const { node, component, container, seen } = observed;
  const { declaration, observation } = facts;
  const reinstallReason =
    seen.damage?.[component] ??
    whyRenew({
      certificates: heldCertificates(observation, node.name, component),
      node: node.name,
      at: observation.at,
      ...lifetimesOf(declaration),
      ...(observation.records.rotations && { rotations: observation.records.rotations }),
    });
  if (reinstallReason === undefined) return { drift: undefined };
  const reloadFailed = setAsideOn(facts, node.name).some(
    (entry) => entry.step === 'renew-certificates' && entry.component === component && entry.code === 'NotHealthy',
  );
  if (certificateReloadMethod(component) === 'restart' || !isRunning(conditionOf(container)))
    return { drift: reinstallReason };
  return reloadFailed
    ? { drift: `${reinstallReason}, and the component still uses the old certificate` }
    : { drift: undefined, renewal: reinstallReason };
}

function driftOf(
  { declaration, observation, compare = driftOnNode }: Facts,
  { node, component, container }: ObservedContainer,
): string | undefined {
  const wanted = wantedSpec({ declaration, observation, node }, component);
  if (wanted === undefined) return undefined;
  return compare(wanted, container.spec);
}

/** Names of control planes that can't be observed or used now. */
export function unusableControlPlanes(facts: Facts): string[] {
  return controlPlanes(facts.declaration)
    .filter((node) => usableNode(facts, node.name) === undefined)
    .map(({ name }) => name);
}

/** The observed nodes that still have an etcd member or an API server, but are now worker nodes or have left the declaration. */
export function formerControlPlanes({ declaration, observation: { nodes, departing = {} } }: Facts): ObservedNode[] {
  return [
    ...workerNodesOf(declaration).map(({ name }) => nodes[name]),
    ...Object.values(departing).map(({ seen }) => seen),
  ]
    .filter((seen) => seen?.state === 'observed')
    .filter(({ containers }) => containers.etcd !== undefined || containers['kube-apiserver'] !== undefined);
}
