import type { Alarms } from './alarms.ts';
import type { WatchBegun } from './contracts/operations.ts';
import type { ContainerEvent } from './node/container-events.ts';
import type { NodeDocker } from './node/docker.ts';
import { fileContainerName } from './node/our-names.ts';
import { isRefusal } from './node/refused-logins.ts';
import { damagedCode } from './node/publish-script.ts';
import type { EventStream } from './observe/quiet-nodes.ts';

export interface FollowNode {
  node: string;
  docker: Pick<NodeDocker, 'events'>;
  alarms: Alarms;
  begun: WatchBegun;
  signal: AbortSignal;
  /** Resolves when the node answers any other caller, such as an observation or a step. */
  nextLogin: (signal: AbortSignal) => Promise<void>;
  /** Called before any alarm: at each event, and when the stream opens or breaks. */
  onChange?: (stream: EventStream) => void;
}

/** Raises an alarm when a container of ours on a node ends or is removed, and when the node stops answering or answers again. */
export async function followNode(input: FollowNode): Promise<void> {
  const { node, docker, alarms, begun, signal, nextLogin, onChange } = input;
  let last: 'not asked yet' | 'answers' | 'silent' = 'not asked yet';
  let silentSince = 0;
  let wereDamaged = false;
  while (!signal.aborted) {
    try {
      await docker.events({
        signal,
        onOpen: () => {
          onChange?.('open');
          if (last === 'silent') alarms.raise({ key: node, because: `${node} answers again` });
          else if (begun === 'again') alarms.raise({ key: 'watch', because: 'the watch of the nodes was interrupted' });
          last = 'answers';
        },
        onEvent: (event) => {
          onChange?.('open');
          if (event.container !== fileContainerName || event.action !== 'die') return tell({ node, alarms, event });
          // The file container ends whenever files were published or checked. That is an alarm only when files have become damaged.
          const areDamaged = event.exitCode === damagedCode;
          if (areDamaged && !wereDamaged)
            alarms.raise({ key: `${fileContainerName} on ${node}`, because: `files on ${node} are damaged` });
          wereDamaged = areDamaged;
        },
      });
    } catch (error) {
      if (last !== 'silent') {
        onChange?.('broken');
        alarms.raise({ key: node, because: `${node} stopped answering` });
        silentSince = Date.now();
      }
      last = 'silent';
      const pause = AbortSignal.timeout(reconnectPause(error, Date.now() - silentSince));
      await nextLogin(AbortSignal.any([signal, pause]));
    }
  }
}

const shortestPause = 1_000;
const longestPause = 60_000;

/**
 * Longest pause after a refused login, in milliseconds. The pause can be short: the connection remembers the refusal, so a retry causes no
 * further login. A new key from Vault is still tried at once.
 */
const longestPauseWhenRefused = 10_000;

/**
 * Milliseconds until a silent node is tried again: an eighth of the time it has been silent, a minute at most, so that a reboot of two
 * minutes is noticed within 15 s. The pause is shortened by up to a third at random, so that nodes which failed together are not contacted
 * together.
 */
export function reconnectPause(error: unknown, silentMilliseconds: number, chance = Math.random()): number {
  const longest = isRefusal(error) ? longestPauseWhenRefused : longestPause;
  const pause = Math.min(longest, Math.max(shortestPause, silentMilliseconds / 8));
  return Math.round(pause * (1 - chance / 3));
}

interface Tell {
  node: string;
  alarms: Alarms;
  event: ContainerEvent;
}

function tell({ node, alarms, event: { action, container, exitCode } }: Tell): void {
  const key = `${container} on ${node}`;
  if (action === 'start') alarms.started(key);
  if (action !== 'die' && action !== 'destroy') return;
  const code = exitCode === undefined ? '' : ` with exit code ${exitCode}`;
  const what = action === 'die' ? `died${code}` : 'was removed';
  alarms.raise({ key, because: `${key} ${what}` });
}
