import type { IncomingMessage, Server as HttpServer } from 'node:http';
import type { Socket } from 'node:net';
import ssh2 from 'ssh2';
import { newSshKey } from '../../activities/access/vault/ssh-keys.ts';

export interface HollowSshd {
  /** Serves a connection to one of the nodes. */
  serve: (socket: Socket) => void;
  /** The name of the node that a Docker request is addressed to. */
  nodeOf: (request: IncomingMessage) => string;
  /** The number of logins so far, and the peak number of concurrent logins. */
  counts: { logins: number; loginsAtOnce: number };
}

/**
 * One sshd that serves all simulated nodes, and tells them apart by address. It accepts every login, and forwards connections for the
 * Docker socket to `docker`.
 */
export function createHollowSshd(nameByAddress: ReadonlyMap<string, string>, docker: HttpServer): HollowSshd {
  const counts = { logins: 0, loginsAtOnce: 0 };
  let loginsInFlight = 0;
  const nodeOfChannel = new WeakMap<object, string>();
  const server = new ssh2.Server({ hostKeys: [newSshKey('fleet')] }, (client) => {
    const name = nameByAddress.get(addressOf(client)) ?? '';
    loginsInFlight += 1;
    counts.loginsAtOnce = Math.max(counts.loginsAtOnce, loginsInFlight);
    client.on('authentication', (attempt) => attempt.accept());
    client.on('ready', () => {
      loginsInFlight -= 1;
      counts.logins += 1;
    });
    client.on('error', () => undefined);
    client.on('openssh.streamlocal', (accept) => {
      const channel = accept();
      nodeOfChannel.set(channel, name);
      docker.emit('connection', channel);
    });
  });
  return {
    serve: (socket) => server.injectSocket(socket),
    nodeOf: ({ socket }) => nodeOfChannel.get(socket) ?? '',
    counts,
  };
}

/** Reads the local address from the private socket, because ssh2 does not expose which address a client connected to. */
function addressOf(client: ssh2.Connection): string {
  const socket: unknown = Reflect.get(client, '_sock');
  return typeof socket === 'object' && socket !== null ? String(Reflect.get(socket, 'localAddress')) : '';
}
