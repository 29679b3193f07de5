import type Docker from 'dockerode';
import { z } from 'zod';
import { awaitWithTimeout } from '../deadlines.ts';
import type { Engine } from './engine.ts';
import { asReadable, readJsonLines } from './json-lines.ts';
import { dockerFailed } from '../node-errors.ts';
import { containerNames } from './container-names.ts';

/** A Docker event for a container whose name is one that we use (see `container-names.ts`). */
export interface ContainerEvent {
  action: 'create' | 'start' | 'die' | 'oom' | 'kill' | 'pause' | 'unpause' | 'destroy';
  container: string;
  id: string;
  /** Exit code of a container that ended. */
  exitCode?: number;
  /** Time of the event, in RFC 3339 format. */
  at: string;
}

const actions = ['create', 'start', 'die', 'oom', 'kill', 'pause', 'unpause', 'destroy'] as const;

export interface FollowEventsOptions {
  /** Aborting this signal closes the stream and makes `followEvents` return. */
  signal: AbortSignal;
  onEvent: (event: ContainerEvent) => void;
  /** Called once when the stream is open. List the containers only after this call, so that no change is missed. */
  onOpen?: () => void;
}

/** The longest delay that a timer supports, in milliseconds. No stream lives this long. */
const forever = 2 ** 31 - 1;

/** Follows Docker's events until the signal aborts. Throws CkeError NodeUnreachable or DockerFailed if the stream ends earlier. */
export async function followEvents(engine: Engine, { signal, onEvent, onOpen }: FollowEventsOptions): Promise<void> {
  if (signal.aborted) return;
  const doing = 'stream container events';
  const streaming = engine.call({
    doing,
    channel: 'stream',
    milliseconds: forever,
    signal,
    use: async (docker, abortSignal) => {
      const options: Docker.GetEventsOptions & { abortSignal: AbortSignal } = {
        filters: { type: ['container'], event: [...actions], container: [...containerNames] },
        abortSignal,
      };
      const { call, extra } = engine.deadlines;
      // The login and the channel have their own, shorter deadlines, and the keepalive notices a machine that goes off.
      const stream = asReadable(await awaitWithTimeout(call + extra.call, docker.getEvents(options)));
      onOpen?.();
      const end = () => stream.destroy();
      abortSignal.addEventListener('abort', end, { once: true });
      await readJsonLines(stream, { onLine: lineHandler(onEvent) }).finally(() =>
        abortSignal.removeEventListener('abort', end),
      );
    },
  });
  try {
    await streaming;
  } catch (error) {
    if (signal.aborted) return;
    throw error;
  }
  if (!signal.aborted) throw dockerFailed(engine.target, doing, 'Docker ended the stream');
}

function lineHandler(onEvent: FollowEventsOptions['onEvent']): (line: unknown) => void {
  return (line) => {
    const event = readEvent(line);
    if (event !== undefined) onEvent(event);
  };
}

const eventSchema = z.object({
  Action: z.enum(actions),
  Actor: z.object({ ID: z.string(), Attributes: z.looseObject({ name: z.string(), exitCode: z.string().optional() }) }),
  timeNano: z.number(),
});

/** Parses one line of Docker's event stream. Returns undefined for unknown events, and for containers that are not ours. */
export function readEvent(line: unknown): ContainerEvent | undefined {
  const parsed = eventSchema.safeParse(line);
  if (!parsed.success) return undefined;
  const { Action, Actor, timeNano } = parsed.data;
  const { name, exitCode } = Actor.Attributes;
  // Docker's filter matches prefixes: the filter for `etcd` also matches a container named `etcd-backup`.
  if (!containerNames.includes(name)) return undefined;
  return {
    action: Action,
    container: name,
    id: Actor.ID,
    ...(exitCode === undefined ? {} : { exitCode: Number(exitCode) }),
    at: new Date(timeNano / 1e6).toISOString(),
  };
}
