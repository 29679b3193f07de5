import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, writeFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import type { HollowContainer } from './hollow-docker.ts';
import type { HollowFiles } from './hollow-files.ts';

/**
 * Runs a program with the arguments, files and data that it would have in its container. The program runs in a mount namespace
 * whose /etc and /var/lib are stored under `disk`. Resolves with the exit code.
 */
export async function runProgram(
  program: string,
  { container, disk }: { container: HollowContainer; disk: string },
  stopped: AbortSignal,
): Promise<number> {
  const { name, request } = container;
  mkdirSync(join(disk, 'etc'), { recursive: true });
  writeFileSync(join(disk, 'etc', 'hosts'), '127.0.0.1 localhost\n');
  const data = (request.HostConfig?.Mounts ?? []).filter(({ Target }) => Target.startsWith('/var/lib/'));
  const mounts = data.map(({ Source, Target }) => `mkdir -p '${Target}'; mount --bind "$0${Source}" '${Target}'`);
  const script = ['mount --bind "$0/etc" /etc', 'mount -t tmpfs tmpfs /var/lib', ...mounts, 'exec "$@"'].join('\n');
  const log = openSync(join(disk, `${name}.log`), 'a');
  const argv = ['--mount', 'sh', '-ec', script, disk, program, ...(request.Cmd ?? [])];
  const child = spawn('unshare', argv, { stdio: ['ignore', log, log] });
  closeSync(log);
  stopped.addEventListener('abort', () => child.kill('SIGTERM'));
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 137;
}

/** A fake HAProxy: listens on the configured port and forwards connections to the first upstream. */
export function runProxy(configuration: string, stopped: AbortSignal): Promise<number> {
  const [, port = ''] = /bind 127\.0\.0\.1:(\d+)/.exec(configuration) ?? [];
  const [, host = '', upstreamPort = ''] = /server \S+ ([\d.]+):(\d+)/.exec(configuration) ?? [];
  const server = createServer({ noDelay: true }, (socket) => {
    const upstream = connect({ host, port: Number(upstreamPort), noDelay: true });
    socket.on('error', () => upstream.destroy()).on('close', () => upstream.destroy());
    upstream.on('error', () => socket.destroy()).on('close', () => socket.destroy());
    socket.pipe(upstream).pipe(socket);
  });
  return serveUntilStopped(server.listen(Number(port), '127.0.0.1'), stopped);
}

/** Fakes kube-controller-manager or kube-scheduler: only answers health checks, over TLS with the component's own certificate. */
export function runHealthPort(
  { container: { request }, files, port }: { container: HollowContainer; files: HollowFiles; port: number },
  stopped: AbortSignal,
): Promise<number> {
  const fileOf = (flag: string) => {
    const argument = (request.Cmd ?? []).find((one) => one.startsWith(`--${flag}=`)) ?? '';
    return files.published(argument.slice(argument.indexOf('=') + 1));
  };
  const tls = { cert: fileOf('tls-cert-file'), key: fileOf('tls-private-key-file') };
  return serveUntilStopped(
    createHttpsServer(tls, (_request, response) => response.end('ok')).listen(port, '0.0.0.0'),
    stopped,
  );
}

async function serveUntilStopped(server: Server, stopped: AbortSignal): Promise<number> {
  await untilAborted(stopped);
  server.close();
  return 0;
}

export const untilAborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (signal.aborted) resolve();
    signal.addEventListener('abort', () => resolve());
  });
