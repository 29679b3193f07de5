import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Settings } from '../../activities/manager/settings.ts';
import { type Complaint, CkeError } from '../../cluster/errors.ts';

export interface Tunnel {
  /** The client's settings, with each server address replaced by its forwarded local port. */
  settings: Settings;
  close(): void;
}

/**
 * Maps each forwarded local port to its remote address and its SSH destination. Entries are never removed, because errors are printed
 * after the tunnel closes.
 */
const forwardedPorts = new Map<string, { address: string; sshDestination: string }>();

/** Replaces forwarded local ports in `text` with the manager's addresses, e.g. `127.0.0.1:7233 (through alice@manager)`. */
export function withManagerAddresses(text: string): string {
  return withRemoteAddresses(text, (rewritten, sshDestination) => `${rewritten} (through ${sshDestination})`);
}

/**
 * Rewrites an error from a tunnelled connection to show the manager's addresses. The local ports mean nothing to the user, who has to
 * apply the fix on the manager.
 */
export function complaintWithManagerAddresses({ message, got, fix, ...rest }: Complaint): Complaint {
  return {
    ...rest,
    message: withManagerAddresses(message),
    ...(got !== undefined && { got: withManagerAddresses(got) }),
    ...(fix !== undefined && {
      fix: withRemoteAddresses(fix, (rewritten, sshDestination) => `on ${sshDestination}: ${rewritten}`),
    }),
  };
}

function withRemoteAddresses(text: string, format: (rewritten: string, sshDestination: string) => string): string {
  const found = [...forwardedPorts].filter(([local]) => text.includes(local));
  const [, first] = found[0] ?? [];
  if (first === undefined) return text;
  const rewritten = found.reduce((result, [local, { address }]) => result.replaceAll(local, address), text);
  return format(rewritten, first.sshDestination);
}

/**
 * Forwards local ports to the manager's servers if `settings.ssh` is set. Runs the user's `ssh` program, so the user's SSH configuration,
 * keys and agent apply. The tunnel also reaches servers that listen only on the manager's loopback interface.
 * @throws CkeError ManagerUnreachable when ssh exits, or has not logged in after `loginSeconds` (enough to type a password)
 */
export async function openTunnel(settings: Settings, { loginSeconds = 120 } = {}): Promise<Tunnel> {
  const { ssh, temporal, etcd, vault } = settings;
  if (ssh === undefined) return { settings, close: () => undefined };
  const remote = [temporal.address, ...[...etcd.endpoints, ...vault.addresses].map(hostAndPort)];
  const localPorts = new Map(
    await Promise.all([...new Set(remote)].map(async (one) => [one, await freePort()] as const)),
  );
  for (const [address, port] of localPorts) forwardedPorts.set(`127.0.0.1:${port}`, { address, sshDestination: ssh });
  const localAddress = (address: string) => `127.0.0.1:${localPorts.get(address)}`;
  const forwards = [...localPorts].flatMap(([address]) => ['-L', `${localAddress(address)}:${address}`]);
  const close = await startSsh(ssh, { forwards, loginSeconds });
  const localUrl = (address: string) => `https://${localAddress(hostAndPort(address))}`;
  return {
    settings: {
      ...settings,
      temporal: { ...temporal, address: localAddress(temporal.address) },
      etcd: { ...etcd, endpoints: etcd.endpoints.map(localUrl) },
      vault: { ...vault, addresses: vault.addresses.map(localUrl) },
    },
    close,
  };
}

/**
 * Starts ssh with the remote command `cat`. If this program is killed, the input of `cat` closes, so `cat` and ssh exit, too.
 * ssh is made to ignore Ctrl-C, because this program may still need the tunnel afterwards.
 */
async function startSsh(
  sshDestination: string,
  { forwards, loginSeconds }: { forwards: string[]; loginSeconds: number },
): Promise<() => void> {
  const options = ['-T', '-o', 'ExitOnForwardFailure=yes', '-o', 'ConnectTimeout=10', '-o', 'ServerAliveInterval=15'];
  const args = [...options, ...forwards, sshDestination, 'echo ready; exec cat'];
  const child = spawn('sh', ['-c', 'trap "" INT; exec ssh "$@"', 'ssh', ...args], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const outcome = await new Promise<string>((resolve) => {
    setTimeout(() => resolve(`no login after ${loginSeconds} s`), loginSeconds * 1000).unref();
    child.stdout.once('data', () => resolve('ready'));
    child.once('exit', (code) => resolve(`ssh ended with exit code ${code}`));
    child.once('error', ({ message }) => resolve(message));
  });
  if (outcome === 'ready') return () => void child.kill();
  child.kill();
  throw new CkeError({
    code: 'ManagerUnreachable',
    message: `the manager cannot be reached through ${sshDestination}`,
    got: outcome,
    want: 'an SSH login that is allowed to forward ports',
    fix: `make sure that this command works: ssh ${sshDestination} true`,
    remedy: 'retry',
  });
}

const hostAndPort = (url: string): string => {
  const { hostname, port } = new URL(url);
  return `${hostname}:${port === '' ? '443' : port}`;
};

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
