import type { DockerState, NodeFacts } from '../../../cluster/nodes/needs/facts.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { NodeDocker } from '../docker/docker.ts';
import { factScript, parseFacts } from './preflight-facts.ts';
import { runningComponents } from './preflight.ts';
import type { RootShell } from '../ssh/root-shell.ts';
import type { NodeTarget } from '../target.ts';

interface Server {
  target: NodeTarget;
  shell: RootShell;
  docker: NodeDocker;
}

/** Collects the facts for the preflight check from a server that may not have Docker yet. Throws CkeError when the SSH login fails. */
export async function collectServerFacts({ target, shell, docker }: Server): Promise<NodeFacts> {
  const { output } = await shell.run(factScript('on the node'));
  const clockOffset = await clockOffsetOf(shell);
  const state = await dockerState(docker, target.user);
  const running = state.state === 'answers' ? await runningComponents(docker, target.cluster) : [];
  return { ...parseFacts(output.split('\n')), clockOffset, docker: state, running };
}

/**
 * Compares the node's clock with ours. The node reads its clock at some moment of the call, so a slow call widens the uncertainty, and
 * never makes a right clock look wrong. The output may also hold warnings of sudo. `%3N` is avoided, because uutils' date ignores the 3.
 */
export async function clockOffsetOf(shell: Pick<RootShell, 'run'>): Promise<NodeFacts['clockOffset']> {
  const before = Date.now();
  const { output } = await shell.run("date '+clock %s.%N'");
  const after = Date.now();
  const [, seconds, fraction] = /^clock (\d+)(\.\d{9})?/m.exec(output) ?? [];
  if (seconds === undefined) return { milliseconds: 0, uncertainty: Infinity };
  // BusyBox's date has no %N, so the time is known only to the second.
  const [time, resolution] = fraction === undefined ? [`${seconds}.5`, 1000] : [seconds + fraction, 0];
  return {
    milliseconds: Math.round(Number(time) * 1000 - (before + after) / 2),
    uncertainty: Math.ceil((after - before + resolution) / 2),
  };
}

/** Connects to Docker in the same way as the Temporal worker will later: as the declared user, through sshd. */
async function dockerState(docker: NodeDocker, user: string): Promise<DockerState> {
  try {
    return { state: 'answers', ...(await docker.facts()) };
  } catch (error) {
    const code = error instanceof CkeError ? error.complaint.code : undefined;
    if (code === 'DockerMissing') return { state: 'silent' };
    if (code === 'DockerDenied') return { state: 'denied', user };
    if (code === 'DockerForwardingOff') return { state: 'not forwarded', user };
    throw error;
  }
}
