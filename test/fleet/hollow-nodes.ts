import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer as createHttpServer, type ServerResponse } from 'node:http';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { containerLabels } from '../../activities/components/container-labels.ts';
import { parseSpec } from '../../cluster/components/drift.ts';
import type { Observation } from '../../cluster/observation.ts';
import { createHollowSshd } from './hollow-sshd.ts';

export interface HollowFleet {
  /** The address of each node, within 127.0.0.0/8, keyed by node name. */
  addresses: Record<string, string>;
  observation: Observation;
  /** The maximum response time of a node, in milliseconds. `seed` determines each node's actual response time. */
  latency: number;
  seed: number;
  /** Names of nodes that accept connections but never respond. */
  silent: readonly string[];
  /** Names of nodes that refuse connections. */
  closed: readonly string[];
}

export interface HollowNodes {
  /** The port that all nodes listen on. */
  port: number;
  /** Returns the current counters, summed over all nodes. */
  count: () => Counts;
  /** Sends a Docker `die` event for the node's kubelet. The node's container list does not change. */
  emitKubeletExit: (node: string) => void;
  close: () => void;
}

export interface Counts {
  connections: number;
  logins: number;
  /** The peak number of concurrent logins. */
  loginsAtOnce: number;
  /** The number of open Docker event streams. */
  streams: number;
  /** The number of container list requests. */
  lists: number;
}

/**
 * Starts hollow (simulated) nodes. Each address has an sshd, and behind it a fake Docker that lists the containers in the observation.
 */
export async function startHollowNodes(fleet: HollowFleet): Promise<HollowNodes> {
  const counts = { connections: 0, lists: 0 };
  const streams = new Map<ServerResponse, string>();
  const names = new Map(Object.entries(fleet.addresses).map(([name, address]) => [address, name]));
  const fakeDocker = createHttpServer((request, response) => {
    const name = sshd.nodeOf(request);
    const answer = () => {
      if (request.url?.includes('/events')) {
        streams.set(response, name);
        response.on('close', () => streams.delete(response));
        return response.writeHead(200, { 'Content-Type': 'application/json' }).flushHeaders();
      }
      if (!request.url?.includes('/containers/json')) return response.writeHead(404).end('{"message":"not simulated"}');
      counts.lists += 1;
      return response
        .writeHead(200, { 'Content-Type': 'application/json' })
        .end(containerListJson(fleet.observation, name));
    };
    setTimeout(answer, latencyOf(fleet, name));
  });
  Object.assign(fakeDocker, { keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 });

  const sshd = createHollowSshd(names, fakeDocker);

  const open = new Set<Socket>();
  const listeners: Server[] = [];
  let port = 0;
  for (const [name, address] of Object.entries(fleet.addresses)) {
    if (fleet.closed.includes(name)) continue;
    const listener = createServer({ noDelay: true }, (socket) => {
      counts.connections += 1;
      open.add(socket.on('error', () => undefined).on('close', () => open.delete(socket)));
      if (fleet.silent.includes(name)) socket.resume();
      else sshd.serve(socket);
    });
    await once(listener.listen(port, address), 'listening');
    ({ port } = listener.address() as AddressInfo);
    listeners.push(listener);
  }
  return {
    port,
    count: () => ({ ...counts, ...sshd.counts, streams: streams.size }),
    emitKubeletExit: (node) => {
      const event = { Action: 'die', Actor: { ID: '1', Attributes: { name: 'kubelet' } }, timeNano: Date.now() * 1e6 };
      for (const [stream, name] of streams) if (name === node) stream.write(`${JSON.stringify(event)}\n`);
    },
    close: () => {
      for (const listener of listeners) listener.close();
      for (const socket of open) socket.destroy();
    },
  };
}

/** A node's response time, in milliseconds. */
export function latencyOf({ latency, seed }: Pick<HollowFleet, 'latency' | 'seed'>, name: string): number {
  return (latency * createHash('sha256').update(`${seed} ${name}`).digest().readUInt16BE(0)) / 65_536;
}

/** A node's container list as Docker returns it, with our labels. The list is empty if the node has not passed preflight. */
export function containerListJson({ nodes }: Observation, name: string): string {
  const seen = nodes[name];
  if (seen?.state !== 'observed' || seen.preflight !== 'passed') return '[]';
  const ours = Object.entries(seen.containers).flatMap(([component, { id, spec: label, certificates }]) => {
    const spec = parseSpec(label ?? '');
    if (spec === undefined) return [];
    const labels = containerLabels({ mandate: { cluster: 'fleet', epoch: 1, revision: 1 }, spec, certificates });
    return [{ Id: id, Names: [`/${component}`], Image: '', Labels: labels, State: 'running', Status: 'Up 2 hours' }];
  });
  const files = { Id: 'files', Names: ['/cke-files'], Image: '', Labels: { 'cke.cluster': 'fleet' } };
  return JSON.stringify([...ours, { ...files, State: 'exited', Status: 'Exited (0) 2 minutes ago' }]);
}
