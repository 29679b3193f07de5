import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { z } from 'zod';
import type { ContainerObservation } from '../../../cluster/observation.ts';
import { readAnswer } from '../../answer.ts';
import { imageMissing } from '../node-errors.ts';
import { readContainerList } from './container-list.ts';
import { rotatedLog } from './container-request.ts';
import { secondsSinceExit, containerExitCode, containerStateOf, upSeconds } from './container-status.ts';
import { dockerRefused } from './engine.ts';
import type { Engine } from './engine.ts';

export type ContainerState = ContainerObservation['state'];

/** The details of one container. */
export interface InspectedContainer {
  id: string;
  name: string;
  image: string;
  labels: Record<string, string>;
  state: ContainerState;
  /** Start time in RFC 3339 format. Absent if the container was never started. */
  startedAt?: string;
  exitCode: number;
  /** Restarts by Docker's restart policy since the container was created. */
  restarts: number;
  /** Docker's error message if the container could not be started. */
  startFailure?: string;
}

/** An entry of Docker's container list. One request returns the entries for all of our containers on a node. */
export interface ListedContainer {
  id: string;
  name: string;
  image: string;
  labels: Record<string, string>;
  state: ContainerState;
  /** Seconds since the container started, only as precise as Docker's status text (`Up 3 minutes`). 0 if it is not running. */
  upSeconds: number;
  exitCode?: number;
  /** Seconds since the container exited, only as precise as Docker's status text. */
  exitedSecondsAgo?: number;
}

/** Lists this program's containers, selected by name. Every function in this file can throw the CkeErrors listed at `NodeDocker`. */
export async function listContainers(engine: Engine): Promise<ListedContainer[]> {
  const found = await engine.call({
    doing: 'list containers',
    milliseconds: engine.deadlines.list,
    extraMilliseconds: engine.deadlines.extra.list,
    repeat: 'when the channel broke',
    use: (_docker, signal, agent) => readContainerList(agent, signal),
  });
  return found.map(({ Id, Names, Image, Labels, State, Status }) => {
    const exitCode = containerExitCode(Status);
    const exitedSecondsAgo = secondsSinceExit(Status);
    return {
      id: Id,
      name: (Names[0] ?? '').replace(/^\//, ''),
      image: Image,
      labels: Labels,
      state: containerStateOf(State),
      upSeconds: upSeconds(Status),
      ...(exitCode === undefined ? {} : { exitCode }),
      ...(exitedSecondsAgo === undefined ? {} : { exitedSecondsAgo }),
    };
  });
}

const inspectedSchema = z.object({
  Id: z.string(),
  Name: z.string(),
  Config: z.object({ Image: z.string(), Labels: z.record(z.string(), z.string()).default({}) }),
  State: z.object({ Status: z.string(), StartedAt: z.string(), ExitCode: z.number(), Error: z.string().default('') }),
  RestartCount: z.number(),
});

export async function inspectContainer(engine: Engine, idOrName: string): Promise<InspectedContainer | undefined> {
  const doing = `inspect container ${shortContainerId(idOrName)}`;
  const answer = await engine.attempt({
    doing,
    repeat: 'when the channel broke',
    use: async (docker, abortSignal) =>
      readAnswer(inspectedSchema, await docker.getContainer(idOrName).inspect({ abortSignal })),
  });
  if (answer.state === 'refused') {
    if (answer.refusal.status === 404) return undefined;
    throw dockerRefused(engine.target, doing, answer.refusal);
  }
  const { Id, Name, Config, State, RestartCount } = answer.value;
  return {
    id: Id,
    name: Name.replace(/^\//, ''),
    image: Config.Image,
    labels: Config.Labels,
    state: containerStateOf(State.Status),
    ...(State.StartedAt.startsWith('0001') ? {} : { startedAt: State.StartedAt }),
    exitCode: State.ExitCode,
    restarts: RestartCount,
    ...(State.Error === '' ? {} : { startFailure: State.Error }),
  };
}

/**
 * Overrides two defaults of the Docker daemon. With `userns-remap`, Docker would refuse to share the host's namespaces, and would map
 * root to another user. With another log driver, we could not read the logs.
 */
const daemonOverrides: Docker.HostConfig = { UsernsMode: 'host', LogConfig: rotatedLog };

/**
 * Creates a container. If the name is already taken, returns the id of the existing container with the outcome `exists`. Throws
 * ImageMissing if the image is not on the node.
 */
export async function createContainer(
  engine: Engine,
  name: string,
  request: Docker.ContainerCreateOptions,
): Promise<{ outcome: 'created' | 'exists'; id: string }> {
  const doing = `create container ${name}`;
  const use = (docker: Docker, abortSignal: AbortSignal) => {
    // Without `_query` and `_body`, dockerode would also copy the body into the URL.
    const options: Docker.ContainerCreateOptions & { _query: object; _body: object } = {
      _query: { name },
      _body: { ...request, HostConfig: { ...daemonOverrides, ...request.HostConfig } },
      abortSignal,
    };
    return docker.createContainer(options);
  };
  const answer = await engine.attempt({ doing, use });
  if (answer.state === 'answered') return { outcome: 'created', id: answer.value.id };
  const { status, because } = answer.refusal;
  if (status === 404) throw imageMissing(engine.target, { image: request.Image ?? '', got: because });
  const existing = status === 409 ? await inspectContainer(engine, name) : undefined;
  if (existing === undefined) throw dockerRefused(engine.target, doing, answer.refusal);
  return { outcome: 'exists', id: existing.id };
}

export async function startContainer(engine: Engine, id: string): Promise<'started' | 'already-running' | 'gone'> {
  const doing = `start container ${shortContainerId(id)}`;
  const answer = await engine.attempt({
    doing,
    use: (docker, abortSignal) => docker.getContainer(id).start({ abortSignal }),
  });
  if (answer.state === 'answered') return 'started';
  if (answer.refusal.status === 304) return 'already-running';
  // Docker also returns 404 or 400 for a missing program or mount source. Only the message shows that the container itself is gone.
  if (answer.refusal.status === 404 && /no such container/i.test(answer.refusal.because)) return 'gone';
  throw dockerRefused(engine.target, doing, answer.refusal);
}

export async function stopContainer(
  engine: Engine,
  id: string,
  graceSeconds: number,
): Promise<'stopped' | 'already-stopped' | 'gone'> {
  const doing = `stop container ${shortContainerId(id)}`;
  const answer = await engine.attempt({
    doing,
    milliseconds: graceSeconds * 1000 + engine.deadlines.call,
    use: (docker, abortSignal) => docker.getContainer(id).stop({ t: graceSeconds, abortSignal }),
  });
  if (answer.state === 'answered') return 'stopped';
  if (answer.refusal.status === 304) return 'already-stopped';
  if (answer.refusal.status === 404) return 'gone';
  throw dockerRefused(engine.target, doing, answer.refusal);
}

export async function removeContainer(
  engine: Engine,
  id: string,
  which: 'stopped only' | 'running too',
): Promise<'removed' | 'being-removed' | 'gone'> {
  const doing = `remove container ${shortContainerId(id)}`;
  const answer = await engine.attempt({
    doing,
    use: (docker, abortSignal) =>
      docker.getContainer(id).remove({ v: true, force: which === 'running too', abortSignal }),
  });
  if (answer.state === 'answered') return 'removed';
  const { status, because } = answer.refusal;
  if (status === 404) return 'gone';
  if (status === 409 && /already in progress/i.test(because)) return 'being-removed';
  throw dockerRefused(engine.target, doing, answer.refusal);
}

const exitSchema = z.object({ StatusCode: z.number() });

/** Waits until a container exits, and returns its exit code. A node that is alive gets `deadlines.extra.exit` on top of `milliseconds`. */
export async function awaitContainerExit(engine: Engine, id: string, milliseconds: number): Promise<number> {
  const { StatusCode } = await engine.call({
    doing: `wait for container ${shortContainerId(id)}`,
    milliseconds,
    extraMilliseconds: engine.deadlines.extra.exit,
    use: async (docker, abortSignal) => readAnswer(exitSchema, await docker.getContainer(id).wait({ abortSignal })),
  });
  return StatusCode;
}

export async function tailContainerLog(engine: Engine, id: string, lines: number): Promise<string[]> {
  const doing = `read the log of container ${shortContainerId(id)}`;
  const answer = await engine.attempt({
    doing,
    repeat: 'when the channel broke',
    use: (docker, abortSignal) =>
      docker.getContainer(id).logs({ stdout: true, stderr: true, tail: lines, abortSignal }),
  });
  if (answer.state === 'answered') return logLines(asBuffer(answer.value)).slice(-lines);
  if (answer.refusal.status === 404) return [];
  throw dockerRefused(engine.target, doing, answer.refusal);
}

/** docker-modem returns an empty string, not a Buffer, for an empty log. */
function asBuffer(bytes: Buffer | string | Readable): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(typeof bytes === 'string' ? bytes : '');
}

/** Shortens a container id to 12 characters, as Docker does. Returns a name unchanged. */
function shortContainerId(idOrName: string): string {
  return /^[0-9a-f]{64}$/.test(idOrName) ? idOrName.slice(0, 12) : idOrName;
}

/**
 * Splits Docker's log stream into lines. Each frame of the stream has an 8-byte header: the stream number, three zeros, and the length. If
 * a frame is truncated, the part that arrived is used.
 */
export function logLines(bytes: Buffer): string[] {
  const parts: Buffer[] = [];
  let offset = 0;
  while (offset + 8 <= bytes.length) {
    const length = bytes.readUInt32BE(offset + 4);
    parts.push(bytes.subarray(offset + 8, offset + 8 + length));
    offset += 8 + length;
  }
  return Buffer.concat(parts)
    .toString('utf8')
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '');
}
