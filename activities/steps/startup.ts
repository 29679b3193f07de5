import type { Component } from '../../cluster/components/component.ts';
import { crashLoopRestarts } from '../../cluster/decide/placement.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { InspectedContainer, NodeDocker } from '../node/docker.ts';

/** State of a component that is not healthy yet. */
export type Startup = 'starting' | 'keeps crashing' | 'not running';

export function startupOf(container: InspectedContainer | undefined): Startup {
  if ((container?.restarts ?? 0) >= crashLoopRestarts || container?.state === 'exited') return 'keeps crashing';
  return container?.state === 'running' || container?.state === 'restarting' ? 'starting' : 'not running';
}

interface Failed {
  docker: Pick<NodeDocker, 'logs'>;
  node: string;
  component: Component;
  container: InspectedContainer | undefined;
}

/** The error for a component that keeps crashing, with its last log lines. */
export function crashLoopError(failed: Failed): Promise<CkeError> {
  return complaint(failed, {
    code: 'CrashLoop',
    what: `keeps crashing (exit code ${failed.container?.exitCode})`,
    fix: 'correct the declaration, then: cke-client apply',
  });
}

/** The error for a component whose container does not run, and was not seen crashing. */
export function notRunning(failed: Failed, because: string): Promise<CkeError> {
  const { component, node } = failed;
  return complaint(failed, {
    code: 'NotHealthy',
    what: `does not serve: ${because}`,
    fix: `see why, on ${node}: docker inspect ${component}; then: cke-client reconcile --wait`,
  });
}

interface Verdict {
  code: 'CrashLoop' | 'NotHealthy';
  what: string;
  fix: string;
}

async function complaint(
  { docker, node, component, container }: Failed,
  { code, what, fix }: Verdict,
): Promise<CkeError> {
  const lines = container === undefined ? [] : await docker.logs(container.id, 3);
  const said = lines.at(-1);
  return new CkeError({
    code,
    message: `${component} on ${node} ${what}${said === undefined ? '' : `; its last log line: ${said.slice(0, 300)}`}`,
    node,
    ...(lines.length > 0 && { got: lines.join(' | ').slice(0, 600) }),
    fix,
    remedy: 'never',
  });
}
