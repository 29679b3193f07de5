import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { json } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { containerNames } from '../../activities/nodes/docker/container-names.ts';
import type { HollowFiles } from './hollow-files.ts';

export interface HollowContainer {
  id: string;
  name: string;
  request: Docker.ContainerCreateOptions;
  state: 'created' | 'running' | 'exited';
  /** When the container started or exited, in milliseconds since 1970. */
  since: number;
  exitCode: number;
  /** The lines that the container has printed. */
  log: string[];
}

/** Runs a container's program until it exits or is stopped. Resolves with its exit code. */
export type RunContainer = (container: HollowContainer, stopped: AbortSignal) => Promise<number>;

export interface HollowDocker {
  handleRequest: (request: IncomingMessage, response: ServerResponse) => Promise<void>;
  /** Like `docker kill`. Resolves with the milliseconds until a container of that name runs again. Stops waiting after 120 s. */
  kill: (name: string) => Promise<number>;
  isRunning: (name: string) => boolean;
  /** The number of open event streams. */
  streams: () => number;
}

interface TrackedContainer extends HollowContainer {
  stop: AbortController;
  ended: Promise<void>;
}

interface Reply {
  status: number;
  body?: object | Buffer;
  headers?: Record<string, string>;
}

const noSuchContainerReply: Reply = { status: 404, body: { message: 'No such container' } };

/** An in-memory fake of one node's Docker. It has every image, and supports the container calls that this program makes. */
export function createHollowDocker(files: HollowFiles, run: RunContainer): HollowDocker {
  const containers = new Map<string, TrackedContainer>();
  const streams = new Set<ServerResponse>();
  const startWaiters = new Map<string, () => void>();

  const emitEvent = (Action: string, { id: ID, name, exitCode }: HollowContainer): void => {
    const Actor = { ID, Attributes: { name, ...(Action === 'die' && { exitCode: String(exitCode) }) } };
    const line = JSON.stringify({ Type: 'container', Action, Actor, timeNano: Date.now() * 1e6 });
    for (const stream of streams) stream.write(`${line}\n`);
  };

  const start = (container: TrackedContainer): void => {
    container.stop = new AbortController();
    Object.assign(container, { state: 'running', since: Date.now() });
    emitEvent('start', container);
    startWaiters.get(container.name)?.();
    container.ended = run(container, container.stop.signal).then((exitCode) => {
      Object.assign(container, { state: 'exited', since: Date.now(), exitCode });
      emitEvent('die', container);
    });
  };

  const stopContainer = async (container: TrackedContainer): Promise<void> => {
    container.stop.abort();
    await container.ended;
  };

  const create = (name: string, request: Docker.ContainerCreateOptions): Reply => {
    if (containers.has(name)) return { status: 409, body: { message: `The name "/${name}" is in use` } };
    const id = randomBytes(32).toString('hex');
    const fresh = { id, name, request, state: 'created', since: Date.now(), exitCode: 0, log: [] } as const;
    const container: TrackedContainer = { ...fresh, log: [], stop: new AbortController(), ended: Promise.resolve() };
    containers.set(name, container);
    emitEvent('create', container);
    return { status: 201, body: { Id: id, Warnings: [] } };
  };

  /** Handlers for requests about one container, keyed by HTTP method and last path segment. */
  const handlers: Record<
    string,
    (container: TrackedContainer, request: IncomingMessage, path: string) => Reply | Promise<Reply>
  > = {
    'GET json': (container) => ({ status: 200, body: inspectReplyOf(container) }),
    'POST start': (container) => {
      if (container.state === 'running') return { status: 304 };
      start(container);
      return { status: 204 };
    },
    'POST stop': async (container) => {
      if (container.state !== 'running') return { status: 304 };
      await stopContainer(container);
      return { status: 204 };
    },
    'POST wait': async (container) => {
      await container.ended;
      return { status: 200, body: { StatusCode: container.exitCode } };
    },
    'GET logs': ({ log }) => {
      const text = Buffer.from(log.map((line) => `${line}\n`).join(''));
      const head = Buffer.alloc(8);
      head.writeUInt8(1);
      head.writeUInt32BE(text.length, 4);
      return { status: 200, body: Buffer.concat([head, text]) };
    },
    'DELETE ': async (container) => {
      if (container.state === 'running') await stopContainer(container);
      containers.delete(container.name);
      emitEvent('destroy', container);
      return { status: 204 };
    },
    'PUT archive': async (_container, request) => {
      await files.write(request);
      return { status: 200 };
    },
    'HEAD archive': (_container, _request, path) => {
      const stat = files.stat(path);
      return stat === undefined
        ? noSuchContainerReply
        : { status: 200, headers: { 'X-Docker-Container-Path-Stat': stat } };
    },
    'GET archive': async (_container, _request, path) => {
      const body = await files.read(path);
      return body === undefined
        ? noSuchContainerReply
        : { status: 200, body, headers: { 'Content-Type': 'application/x-tar' } };
    },
  };

  const replyTo = async (request: IncomingMessage): Promise<Reply> => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://docker');
    const [, kind, key = '', verb = ''] = pathname.split('/');
    if (kind === 'info') return { status: 200, body: info() };
    if (kind === 'version') return { status: 200, body: version };
    if (kind === 'images') return { status: 200, body: pathname === '/images/json' ? [] : {} };
    if (pathname === '/containers/json') {
      const ours = [...containers.values()].filter(({ name }) => containerNames.includes(name));
      return { status: 200, body: ours.map(listEntryOf) };
    }
    if (pathname === '/containers/create')
      return create(searchParams.get('name') ?? '', (await json(request)) as Docker.ContainerCreateOptions);
    const container = containers.get(key) ?? [...containers.values()].find(({ id }) => id === key);
    const handler = handlers[`${request.method} ${verb}`];
    if (handler === undefined)
      return { status: 500, body: { message: `${request.method} ${pathname} is not simulated` } };
    return container === undefined ? noSuchContainerReply : handler(container, request, searchParams.get('path') ?? '');
  };

  return {
    async handleRequest(request, response) {
      if (request.url?.startsWith('/events')) {
        streams.add(response.on('close', () => streams.delete(response)));
        response.writeHead(200, { 'Content-Type': 'application/json' }).flushHeaders();
        return;
      }
      const { status, body, headers } = await replyTo(request);
      request.resume();
      response.writeHead(status, { 'Content-Type': 'application/json', ...headers });
      response.end(body === undefined || Buffer.isBuffer(body) ? body : JSON.stringify(body));
    },
    kill: (name) =>
      new Promise((resolve, reject) => {
        const container = containers.get(name);
        if (container?.state !== 'running') return reject(new Error(`${name} does not run`));
        const begun = performance.now();
        const runsAgain = () => {
          startWaiters.delete(name);
          clearTimeout(timer);
          resolve(performance.now() - begun);
        };
        const timer = setTimeout(runsAgain, 120_000);
        startWaiters.set(name, runsAgain);
        container.stop.abort();
      }),
    isRunning: (name) => containers.get(name)?.state === 'running',
    streams: () => streams.size,
  };
}

function listEntryOf({ id, name, request, state, since, exitCode }: HollowContainer) {
  const time = dockerDurationText((Date.now() - since) / 1000);
  const status = { created: 'Created', running: `Up ${time}`, exited: `Exited (${exitCode}) ${time} ago` }[state];
  return { Id: id, Names: [`/${name}`], Image: request.Image, Labels: request.Labels, State: state, Status: status };
}

function inspectReplyOf({ id, name, request: { Image, Labels }, state, since, exitCode }: HollowContainer) {
  const StartedAt = state === 'created' ? '0001-01-01T00:00:00Z' : new Date(since).toISOString();
  const State = { Status: state, StartedAt, ExitCode: exitCode, Error: '' };
  return { Id: id, Name: `/${name}`, Config: { Image, Labels: Labels ?? {} }, State, RestartCount: 0 };
}

/** Formats a duration the way Docker's container list does. */
function dockerDurationText(seconds: number): string {
  if (seconds < 1) return 'Less than a second';
  if (seconds < 60) return `${Math.floor(seconds)} seconds`;
  if (seconds < 120) return 'About a minute';
  return seconds < 3600 ? `${Math.floor(seconds / 60)} minutes` : `${Math.floor(seconds / 3600)} hours`;
}

const version = {
  Version: '28.5.2',
  ApiVersion: '1.51',
  Components: [{ Name: 'containerd', Version: 'v2.1.4' }],
};

const info = () => ({
  CgroupDriver: 'systemd',
  CgroupVersion: '2',
  Driver: 'overlay2',
  DockerRootDir: '/var/lib/docker',
  KernelVersion: '6.12.0',
  OperatingSystem: 'Debian GNU/Linux 13 (trixie)',
  NCPU: 8,
  MemTotal: 16 * 2 ** 30,
  SecurityOptions: [],
  SystemTime: new Date().toISOString(),
});
