import type { Alarms } from './alarms.ts';
import type { WatchStartKind } from '../contracts/operations.ts';
import type { ContainerEvent } from '../nodes/docker/container-events.ts';
import type { NodeDocker } from '../nodes/docker/docker.ts';
import { fileContainerName } from '../nodes/docker/container-names.ts';
import { isLoginRefusal } from '../nodes/ssh/refused-logins.ts';
import { damagedExitCode } from '../nodes/files/publish-script.ts';
import type { EventStream } from './observe/quiet-nodes.ts';

export interface FollowNodeInput {
  node: string;
  docker: Pick<NodeDocker, 'events'>;
  alarms: Alarms;
  /** `again` if the watch was restarted. Events may have been missed, so an alarm is raised when the stream opens. */
  begun: WatchStartKind;
  signal: AbortSignal;
  /** Resolves when the signal aborts, or when any caller, such as an observation or a step, next logs in to the node over SSH. */
  nextLogin: (signal: AbortSignal) => Promise<void>;
  /** Called on each event, and when the event stream opens or breaks. It runs before the resulting alarm is raised. */
  onChange?: (stream: EventStream) => void;
}

/**
 * Watches a node's Docker events. Raises an alarm, which triggers a reconcile, when one of our containers exits or is removed. Also raises
 * an alarm when the node stops answering, and when it answers again.
 */
export async function followNode(input: FollowNodeInput): Promise<void> {
  const { node, docker, alarms, begun, signal, nextLogin, onChange } = input;
  let lastState: 'not asked yet' | 'answers' | 'silent' = 'not asked yet';
  let silentSince = 0;
  let filesWereDamaged = false;
  while (!signal.aborted) {
    try {
      await docker.events({
        signal,
        onOpen: () => {
          onChange?.('open');
          if (lastState === 'silent') alarms.raise({ key: node, because: `${node} answers again` });
          else if (begun === 'again') alarms.raise({ key: 'watch', because: 'the watch of the nodes was interrupted' });
          lastState = 'answers';
        },
        onEvent: (event) => {
          onChange?.('open');
          if (event.container !== fileContainerName || event.action !== 'die')
            return reportEvent({ node, alarms, event });
          // The file container exits after every run. Raise an alarm only if it reports new damage.
          const filesAreDamaged = event.exitCode === damagedExitCode;
          if (filesAreDamaged && !filesWereDamaged)
            alarms.raise({ key: `${fileContainerName} on ${node}`, because: `files on ${node} are damaged` });
          filesWereDamaged = filesAreDamaged;
        },
      });
    } catch (error) {
      if (lastState !== 'silent') {
        onChange?.('broken');
        alarms.raise({ key: node, because: `${node} stopped answering` });
        silentSince = Date.now();
      }
      lastState = 'silent';
      const pause = AbortSignal.timeout(reconnectPause(error, Date.now() - silentSince));
      await nextLogin(AbortSignal.any([signal, pause]));
    }
  }
}

const shortestPauseMilliseconds = 1_000;
const longestPauseMilliseconds = 60_000;

/**
 * Short, so that a new SSH key in Vault is used soon after a refused login. Most of these retries never reach sshd, because logins with
 * a refused key have their own backoff (see activities/nodes/ssh/refused-logins.ts).
 */
const longestPauseAfterRefusalMilliseconds = 10_000;

/**
 * Returns the milliseconds to wait before reconnecting to an unreachable node: an eighth of its downtime so far, and at most a minute. A
 * node that takes two minutes to reboot is therefore noticed within 15 s. Random jitter shortens the pause by up to a third, so that nodes
 * that failed together are not all retried at once.
 */
export function reconnectPause(error: unknown, silentMilliseconds: number, jitter = Math.random()): number {
  const longest = isLoginRefusal(error) ? longestPauseAfterRefusalMilliseconds : longestPauseMilliseconds;
  const pause = Math.min(longest, Math.max(shortestPauseMilliseconds, silentMilliseconds / 8));
  return Math.round(pause * (1 - jitter / 3));
}

interface NodeEvent {
  node: string;
  alarms: Alarms;
  event: ContainerEvent;
}

function reportEvent({ node, alarms, event: { action, container, exitCode } }: NodeEvent): void {
  const key = `${container} on ${node}`;
  if (action === 'start') alarms.started(key);
  if (action !== 'die' && action !== 'destroy') return;
  const code = exitCode === undefined ? '' : ` with exit code ${exitCode}`;
  const what = action === 'die' ? `died${code}` : 'was removed';
  alarms.raise({ key, because: `${key} ${what}` });
}
