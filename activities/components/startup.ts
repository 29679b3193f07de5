import type { Component } from '../../cluster/components/component.ts';
import { crashLoopRestarts } from '../../cluster/components/rollout/placement.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { InspectedContainer } from '../nodes/docker/container-calls.ts';
import type { NodeDocker } from '../nodes/docker/docker.ts';

/** State of a component that is not healthy yet. */
export type Startup = 'starting' | 'keeps crashing' | 'not running';

export function startupOf(container: InspectedContainer | undefined): Startup {
  if ((container?.restarts ?? 0) >= crashLoopRestarts || container?.state === 'exited') return 'keeps crashing';
  return container?.state === 'running' || container?.state === 'restarting' ? 'starting' : 'not running';
}

interface FailedComponent {
  docker: Pick<NodeDocker, 'logs'>;
  node: string;
  component: Component;
  container: InspectedContainer | undefined;
}

/** The error for a component that keeps crashing. It includes the last log lines of the container. */
export function crashLoopError(failed: FailedComponent): Promise<CkeError> {
  return errorWithLogs(failed, {
    code: 'CrashLoop',
    what: `keeps crashing (exit code ${failed.container?.exitCode})`,
    fix: 'correct the declaration, then: cke-client apply',
  });
}

/** The error for a component whose container is not running and was not seen crashing. */
export function notRunningError(failed: FailedComponent, because: string): Promise<CkeError> {
  const { component, node } = failed;
  return errorWithLogs(failed, {
    code: 'NotHealthy',
    what: `is not healthy: ${because}`,
    fix: `to find the cause, run on ${node}: docker inspect ${component}; then: cke-client reconcile --wait`,
  });
}

interface Diagnosis {
  code: 'CrashLoop' | 'NotHealthy';
  what: string;
  fix: string;
}

async function errorWithLogs(
  { docker, node, component, container }: FailedComponent,
  { code, what, fix }: Diagnosis,
): Promise<CkeError> {
  const lines = container === undefined ? [] : await docker.logs(container.id, 3);
  const lastLine = lines.at(-1);
  return new CkeError({
    code,
    message: `${component} on ${node} ${what}${lastLine === undefined ? '' : `; its last log line: ${lastLine.slice(0, 300)}`}`,
    node,
    ...(lines.length > 0 && { got: lines.join(' | ').slice(0, 600) }),
    fix,
    remedy: 'never',
  });
}
