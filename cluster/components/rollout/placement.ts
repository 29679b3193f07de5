import type { NodeDeclaration } from '../../declaration/declaration.ts';
import type { ContainerObservation } from '../../observation.ts';
import type { ContainerTarget } from '../../reconcile/step-base.ts';
import type { SetAside } from '../../reconcile/step.ts';
import type { Component } from '../component.ts';

/** A component on one node: its container, and how the container differs from the wanted spec. */
export interface Placement {
  node: NodeDeclaration;
  component: Component;
  container: ContainerObservation | undefined;
  condition: Condition;
  /** Why the container must be recreated, e.g. a changed field as "from → to". Undefined if it is up to date or does not exist. */
  drift: string | undefined;
  /**
   * Why the component's files have to be reinstalled without a restart. Either files are damaged, or certificates are due for renewal and
   * the component can reload them while it runs.
   */
  renewal?: string;
  /** Whether a person has paused the node, so that no step runs on it. */
  isPaused: boolean;
  /** The step that was set aside: it has failed for this component in this operation. */
  failedStep: SetAside | undefined;
}

/** A node together with the container that one component has on that node. */
export type NodeContainer = Pick<Placement, 'node' | 'container'>;

/** A container counts as being in a crash loop once Docker has restarted it this many times. */
export const crashLoopRestarts = 3;

/** Seconds that a container may take to become healthy before it is reported: five minutes, since machines may be slow or busy. */
export const startUpSeconds = 300;

/** Seconds of uptime after which an unhealthy container counts as `failing`. If its spec is outdated, it may then be replaced. */
const failingAfterSeconds = 20;

/** Condition of a container. */
export type Condition =
  | 'absent'
  /** Created, exited or paused. */
  | 'stopped'
  /** Docker is about to start it again. */
  | 'restarting'
  | 'removing'
  /** Docker could not remove it: it can't be started any more. */
  | 'dead'
  /** Running, but not healthy yet. */
  | 'starting'
  /** Running, but known to be unhealthy although it has had time to start. It may still recover without intervention. */
  | 'failing'
  /** Running, but the health check timed out. The machine may just be busy, so the health of the component is unknown. */
  | 'silent'
  | 'healthy';

/**
 * Derives a container's condition from its Docker state and its health. Rules use the condition; the Docker state appears only in
 * messages.
 */
export function conditionOf(container: ContainerObservation | undefined): Condition {
  if (container === undefined) return 'absent';
  const { state, health, upSeconds } = container;
  if (state === 'created' || state === 'exited' || state === 'paused') return 'stopped';
  if (state !== 'running') return state;
  if (health.state === 'healthy') return 'healthy';
  if (health.state === 'unknown') return 'silent';
  return upSeconds >= failingAfterSeconds || keepsCrashing(container) ? 'failing' : 'starting';
}

/** Whether the container's process is running, regardless of its health. */
export const isRunning = (condition: Condition): boolean =>
  ['starting', 'failing', 'silent', 'healthy'].includes(condition);

export const hasWantedSpec = ({ container, drift }: Placement): boolean =>
  container !== undefined && drift === undefined;

export const keepsCrashing = ({ restarts = 0 }: ContainerObservation): boolean => restarts >= crashLoopRestarts;

/** Whether a person has to investigate an unhealthy component: it keeps crashing, or has run for longer than `startUpSeconds`. */
export const isCrashingOrStuck = ({ container, condition }: Placement): boolean =>
  container !== undefined &&
  (keepsCrashing(container) ||
    (isRunning(condition) && condition !== 'silent' && container.upSeconds > startUpSeconds));

/** Whether Docker is about to restart a container that is not in a crash loop. Such a container may become healthy at any moment. */
export const mayRecover = (one: Placement): boolean => one.condition === 'restarting' && !isCrashingOrStuck(one);

export function describeContainerHealth({ container }: Pick<Placement, 'container'>): string {
  if (container === undefined) return 'it is not there';
  if (container.state !== 'running') return `it is ${container.state}`;
  return container.health.state === 'healthy' ? 'it is healthy' : container.health.because;
}

/** The container's state or, if it runs, the answer of its health check. */
export const healthQuote = ({ container }: Pick<Placement, 'container'>): string | undefined =>
  container?.state === 'running' && container.health.state !== 'healthy' ? container.health.because : container?.state;

export function targetForRunStep({ node, container, drift }: Placement): ContainerTarget {
  return {
    node: node.name,
    because: drift ?? (container ? `it is ${container.state}` : 'it is not there'),
    ...(container && { containerId: container.id }),
  };
}

export function targetForStartStep({ node, container }: NodeContainer): ContainerTarget {
  const code = container?.exitCode === undefined ? '' : ` with exit code ${container.exitCode}`;
  return {
    node: node.name,
    because: container?.state === 'created' ? 'it was never started' : `it has stopped${code}`,
    ...(container && { containerId: container.id }),
  };
}

/** Orders paused nodes last. Steps on them are dropped, so a paused node at the front of a rollout would delay all other nodes. */
export const pausedLast = (a: Placement, b: Placement): number => Number(a.isPaused) - Number(b.isPaused);
