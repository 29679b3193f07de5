import {
  nothing,
  type Contribution,
  type FoundBlocker,
  type FoundWait,
  type HeldWork,
  type Reason,
} from '../../reconcile/facts.ts';
import type { Step, SetAside } from '../../reconcile/step.ts';
import type { RunComponent, StartComponent } from '../component-steps.ts';
import {
  hasWantedSpec,
  healthQuote,
  isCrashingOrStuck,
  isRunning,
  keepsCrashing,
  pausedLast,
  targetForRunStep,
  describeContainerHealth,
  targetForStartStep,
} from './placement.ts';
import type { Placement } from './placement.ts';

export interface RolloutLimits {
  /** How many running containers may be replaced at the same time, once the new spec is healthy on one node. */
  atOnce: number;
  /**
   * Containers that are already down count against `atOnce`. This many running containers may be replaced even if `atOnce` is used up.
   * Defaults to 1, so that a broken node can't stop a rollout.
   */
  atLeast?: 0 | 1;
  /** Why a running container may not be replaced now. Does not apply to missing or stopped containers. */
  blockReplacement?: (one: Placement) => Reason | undefined;
  /**
   * Why the new spec must not be deployed on this node yet, even if the component is not running there. While the new spec is blocked, a
   * stopped container is started with its old spec.
   */
  blockNewSpec?: (one: Placement) => Reason | undefined;
}

/**
 * Rolls one component out to all `placements`. Missing containers are created immediately, and stopped ones are started immediately.
 * Running ones are replaced on one node first (the canary), and on others once the new spec is healthy somewhere. A spec that fails is not
 * deployed to a second node: stopped containers on other nodes are started with their old spec.
 */
export function rollOut(placements: Placement[], limits: RolloutLimits): Contribution {
  const component = placements[0]?.component;
  if (component === undefined || component === 'etcd' || placements.every(isHealthyWithWantedSpec)) return nothing;
  const eligible = placements.filter(({ failedStep }) => failedStep === undefined);
  const blocked = new Set(
    eligible.filter((one) => wouldStartWithWantedSpec(one) && limits.blockNewSpec?.(one) !== undefined),
  );
  const missing = eligible.filter((one) => isMissing(one) && !blocked.has(one));
  const downWithOldSpec = eligible.filter(isDownWithOldSpec);
  const unproven = whyUnproven(placements);
  const failedCanaries =
    unproven === undefined ? downWithOldSpec.filter((one) => !blocked.has(one) && isFailedCanary(one, placements)) : [];
  const replacements = selectReplacements({
    placements,
    recreatedFirst: [...missing.filter(({ isPaused }) => !isPaused), ...failedCanaries],
    unproven,
    ...limits,
  });
  const startsCanary = replacements.now.length + failedCanaries.length > 0 && !placements.some(isHealthyWithWantedSpec);
  const waitsForCanary = unproven !== undefined || startsCanary;
  const toCreate = [
    ...missing,
    ...(waitsForCanary ? failedCanaries : downWithOldSpec.filter((one) => !blocked.has(one))),
  ];
  const shouldStart = (one: Placement): boolean => {
    if (one.condition !== 'stopped') return false;
    return hasWantedSpec(one) ? !blocked.has(one) : waitsForCanary || blocked.has(one);
  };
  const unready = eligible.filter((one) => isUnready(one) && !isDownWithOldSpec(one) && !isOutdated(one));
  const stuck = unproven === undefined ? [] : downWithOldSpec.filter(({ condition }) => condition !== 'stopped');
  const runSteps = (targets: Placement[], disruption: 'none' | 'restart') =>
    stepIfAnyTargets({ kind: 'run-component', component, targets: targets.map(targetForRunStep), disruption });
  return {
    steps: [
      ...runSteps([...toCreate, ...replacements.now.filter((one) => one.condition !== 'healthy')], 'none'),
      ...stepIfAnyTargets({
        kind: 'start-component',
        component,
        targets: eligible.filter(shouldStart).map(targetForStartStep),
        disruption: 'none',
      }),
      ...runSteps(
        replacements.now.filter((one) => one.condition === 'healthy'),
        'restart',
      ),
    ],
    blockers: unready.filter(isCrashingOrStuck).map(crashLoopBlocker),
    waits: unready.filter((one) => !isCrashingOrStuck(one)).map(startUpWait),
    held: [
      ...replacements.held,
      ...stuck.flatMap((one) => holdBackIf(one, unproven)),
      ...[...blocked].filter((one) => !shouldStart(one)).flatMap((one) => holdBackIf(one, limits.blockNewSpec?.(one))),
    ],
  };
}

const stepIfAnyTargets = (one: RunComponent | StartComponent): Step[] => (one.targets.length === 0 ? [] : [one]);

/** Whether the container is down and has an outdated spec, so that it should be recreated instead of started. */
const isDownWithOldSpec = (one: Placement): boolean =>
  one.drift !== undefined && !isRunning(one.condition) && one.condition !== 'dead';

/**
 * Whether the container keeps crashing with an old spec that is healthy nowhere. Such a container gets the next spec first, so that a
 * second mistake in the declaration does not break a second node. If the old spec is healthy on another node, the spec is not at fault.
 */
const isFailedCanary = (one: Placement, all: Placement[]): boolean =>
  one.condition === 'restarting' &&
  isCrashingOrStuck(one) &&
  !all.some(({ condition, drift }) => condition === 'healthy' && drift === one.drift);

const isMissing = ({ condition }: Placement): boolean => condition === 'absent' || condition === 'dead';

/** Whether the component is down on this node and its next start would use the wanted spec. */
const wouldStartWithWantedSpec = (one: Placement): boolean =>
  isMissing(one) || (one.drift === undefined ? one.condition === 'stopped' : !isRunning(one.condition));

/** Whether the container runs with an outdated spec, and is either healthy or has had enough time to start. */
export const isOutdated = (one: Placement): boolean =>
  one.drift !== undefined && (one.condition === 'healthy' || one.condition === 'failing');

/** Whether the container exists and has not stopped, but is not known to be healthy. */
const isUnready = ({ condition }: Placement): boolean => !['absent', 'stopped', 'healthy'].includes(condition);

/**
 * Why the wanted spec must not be deployed to more nodes yet. There is a reason only if the spec is not healthy on any node, and has
 * failed or is still starting on some node. An unreachable node or a missing image does not count as a failure of the spec.
 */
export function whyUnproven(placements: Placement[]): Reason | undefined {
  if (placements.some(isHealthyWithWantedSpec)) return undefined;
  const failed = placements.find(
    ({ failedStep }) => failedStep?.code === 'CrashLoop' || failedStep?.code === 'NotHealthy',
  );
  if (failed?.failedStep) return failedStepReason(failed.failedStep);
  const updated = placements.filter(hasWantedSpec);
  const crashing = updated.find((one) => isCrashingOrStuck(one) && isUnready(one));
  if (crashing) {
    const { gate: kind, because, quote } = crashLoopBlocker(crashing);
    return { kind, because, quote, nodes: [crashing.node.name] };
  }
  const [starting] = updated;
  return starting && waitingFor(starting);
}

/** A step that has failed, as the reason why other work waits. */
export const failedStepReason = ({ node, because }: SetAside): Reason => ({
  kind: 'step-failed',
  because,
  nodes: node === undefined ? [] : [node],
});

const waitingFor = (one: Placement): Reason => ({
  kind: 'other-instance',
  because: `waiting for ${one.component} on ${one.node.name}: ${describeContainerHealth(one)}`,
  nodes: [one.node.name],
});

const isHealthyWithWantedSpec = (one: Placement): boolean => hasWantedSpec(one) && one.condition === 'healthy';

interface ReplacementInput extends RolloutLimits {
  placements: Placement[];
  /** Containers that are recreated before any running one, because they don't work anyway. */
  recreatedFirst: Placement[];
  unproven: Reason | undefined;
}

/**
 * Determines which running containers with an outdated spec are replaced now, and why the others wait. Failing containers come first.
 * A failing container is checked with `blockNewSpec` instead of `blockReplacement`. It still counts against `atOnce`, because it may
 * recover at any moment.
 */
function selectReplacements({
  placements,
  recreatedFirst,
  unproven,
  atOnce,
  atLeast = 1,
  blockNewSpec,
  blockReplacement,
}: ReplacementInput): {
  now: Placement[];
  held: HeldWork[];
} {
  const outdated = placements.filter((one) => one.failedStep === undefined && isOutdated(one));
  const proven = placements.some(isHealthyWithWantedSpec);
  const [pendingCanary] = proven ? [] : recreatedFirst;
  const whyHeld = (one: Placement) =>
    (one.condition === 'failing' ? withHealth(one, blockNewSpec?.(one)) : blockReplacement?.(one)) ??
    unproven ??
    (pendingCanary && waitingFor(pendingCanary));
  const replaceable = outdated
    .filter((one) => whyHeld(one) === undefined)
    .toSorted((a, b) => pausedLast(a, b) || Number(a.condition === 'healthy') - Number(b.condition === 'healthy'));
  const down = placements.filter((one) => one.condition !== 'healthy' && !isOutdated(one));
  const freeSlots = Math.max(atLeast, Math.min(atOnce - down.length, proven ? atOnce : 1));
  return {
    now: replaceable.slice(0, freeSlots),
    held: [
      ...outdated.flatMap((one) => holdBackIf(one, whyHeld(one))),
      ...(freeSlots === 0 ? replaceable.flatMap((one) => holdBackIf(one, down[0] && waitingFor(down[0]))) : []),
    ],
  };
}

/** Adds the container's fault to the reason why it is not replaced, because nothing else reports that fault. */
const withHealth = (one: Placement, reason: Reason | undefined): Reason | undefined =>
  reason && {
    ...reason,
    because: `${one.component} on ${one.node.name} is not healthy (${describeContainerHealth(one)}), but ${reason.because}`,
    quote: healthQuote(one),
  };

/** Returns a `HeldWork` entry that delays the component on this node, or an empty list if `reason` is undefined. */
export const holdBackIf = (one: Placement, reason: Reason | undefined): HeldWork[] =>
  reason === undefined ? [] : [holdBack(one, reason)];

export function holdBack({ component, node }: Placement, reason: Reason): HeldWork {
  return { gate: 'rollout', node: node.name, component, ...reason };
}

function startUpWait(one: Placement): FoundWait {
  const { component, node } = one;
  const reason = { kind: 'starting', because: describeContainerHealth(one), quote: healthQuote(one) };
  return { on: `${component} on ${node.name}`, component, ...reason, until: 'started' };
}

/** The blocker for a component in a crash loop, with its last log line. */
export function crashLoopBlocker(one: Placement): FoundBlocker {
  const { container, node, component } = one;
  const lastLogLine = container?.lastLog?.at(-1);
  const isCrashing = container !== undefined && keepsCrashing(container);
  const symptom = isCrashing
    ? `has been restarted ${container.restarts} times`
    : `is not healthy: ${describeContainerHealth(one)}`;
  return {
    gate: isCrashing ? 'crash-loop' : 'not-healthy',
    code: isCrashing ? 'CrashLoop' : 'NotHealthy',
    node: node.name,
    component,
    because: `${component} on ${node.name} ${symptom}${lastLogLine === undefined ? '' : `; its last log line: ${lastLogLine}`}`,
    quote: [isCrashing ? '' : healthQuote(one), lastLogLine].join(' '),
    fix: isCrashing
      ? `look at docker logs ${component} on ${node.name}, correct the declaration, then: cke-client apply`
      : `look at docker logs ${component} on ${node.name}; if the machine was merely overloaded: cke-client reconcile`,
  };
}
