/**
 * The process that simulates a whole fleet. cp-1 runs a real etcd and a real API server, with the arguments and files that the
 * Temporal worker sent. All other containers are faked in memory, and fake kubelets register their nodes. The process needs its own
 * network namespace, in which all fleet addresses are local. Started by `openFleetSite`.
 */
import { createServer as createHttpServer } from 'node:http';
import { createServer, type Socket } from 'node:net';
import process from 'node:process';
import { ports } from '../../cluster/components/endpoint.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { runHealthPort, runProgram, runProxy, untilAborted } from './control-plane.ts';
import { declareFleet } from './declare-fleet.ts';
import { createHollowDocker, type HollowDocker, type RunContainer } from './hollow-docker.ts';
import { createHollowFiles, type HollowFiles } from './hollow-files.ts';
import { createApiClient, markDnsReady, runKubelet, type CallApi } from './hollow-kubelet.ts';
import { latencyOf } from './hollow-nodes.ts';
import { createHollowSshd } from './hollow-sshd.ts';
import { nodeFacts } from './node-facts.ts';

export interface WholeFleetOptions {
  nodes: number;
  /** The maximum response time of a node, in milliseconds. */
  latency: number;
  seed: number;
  /** Where cp-1 keeps its files and data. */
  disk: string;
}

/** `silent`: accepts connections but never responds. `garbage`: sends an endless container list. `slow`: each response takes 30 s. */
export type Fault = 'none' | 'silent' | 'garbage' | 'slow';

/** A command to this process. `tell` only returns the counters; `kill` kills a container; `break` injects a fault into nodes. */
export type FleetCommand =
  | { order: 'tell' }
  | { order: 'kill'; node: string; component: string }
  | { order: 'break'; nodes: string[]; fault: Fault };

export interface FleetAnswer {
  /** CPU time used by the fleet, in microseconds, excluding its real etcd and API server. */
  cpu: number;
  /** The number of SSH logins so far. */
  logins: number;
  /** The number of open Docker event streams, on all nodes. */
  streams: number;
  /** Only in the answer to `kill`: the time until the container was running again. */
  milliseconds?: number;
}

const options = JSON.parse(process.argv[2] ?? '') as WholeFleetOptions;
const { nodes } = declareFleet(options.nodes, '', 1);
const tools = await resolveTools(['etcd', 'kube-apiserver'], silentProgress());
const faults = new Map<string, Fault>();
const sockets = new Map<string, Set<Socket>>();

interface HollowNode {
  name: string;
  address: string;
  files: HollowFiles;
  docker: HollowDocker;
}

let api: CallApi | undefined;

/** Returns the function that simulates the containers of a node. */
function containerRunnerFor(node: Pick<HollowNode, 'name' | 'address' | 'files'>): RunContainer {
  const { name, address, files } = node;
  const isControlPlane = name === 'cp-1';
  return async (container, stopped) => {
    const runUntilStopped = async () => {
      await untilAborted(stopped);
      return 137;
    };
    switch (container.name) {
      case 'cke-files':
        files.publish();
        return 0;
      case 'cke-preflight':
        container.log.push(...nodeFacts);
        return 0;
      case 'cke-cni-programs':
        return 0;
      case 'etcd':
      case 'kube-apiserver':
        return runProgram(tools(container.name), { container, disk: options.disk }, stopped);
      case 'rivers':
      case 'etcd-rivers':
        // All nodes share one loopback interface, so only cp-1 runs the proxy.
        return isControlPlane
          ? runProxy(files.published(`/etc/rivers/${container.name}/haproxy.cfg`), stopped)
          : runUntilStopped();
      case 'kube-controller-manager':
        markDnsReady(apiServer(), nodes.length, stopped).catch(logError);
        return runHealthPort({ container, files, port: ports.controllerManager }, stopped);
      case 'kube-scheduler':
        return runHealthPort({ container, files, port: ports.scheduler }, stopped);
      case 'kubelet': {
        const version = container.request.Image?.split(':').at(-1) ?? '';
        runKubelet(apiServer(), { name, address, version }, stopped).catch(logError);
        return runUntilStopped();
      }
      default:
        return runUntilStopped();
    }
  };
}

function apiServer(): CallApi {
  const [first] = hollowNodes;
  if (first === undefined) throw new Error('the fleet has no control plane');
  return (api ??= createApiClient(first.address, first.files));
}

const logError = (error: unknown): void => console.error(error);

const hollowNodes = nodes.map(({ name, address }): HollowNode => {
  const files = createHollowFiles(name === 'cp-1' ? options.disk : undefined);
  return { name, address, files, docker: createHollowDocker(files, containerRunnerFor({ name, address, files })) };
});
const byName = new Map(hollowNodes.map((node) => [node.name, node]));
const byAddress = new Map(hollowNodes.map((node) => [node.address, node]));

const dockerServer = createHttpServer((request, response) => {
  const name = sshd.nodeOf(request);
  const fault = faults.get(name);
  if (fault === 'garbage' && request.url?.startsWith('/containers/json')) {
    response.writeHead(200, { 'Content-Type': 'application/json' }).write('[');
    const flood = () => {
      while (!response.destroyed && response.write('{"Id":"0","Names":["/etcd"],"Labels":{}},'.repeat(1000)));
    };
    response.on('drain', flood);
    flood();
    return;
  }
  const answer = () => void byName.get(name)?.docker.handleRequest(request, response).catch(logError);
  setTimeout(answer, fault === 'slow' ? 30_000 : latencyOf(options, name));
});
Object.assign(dockerServer, { keepAliveTimeout: 0, requestTimeout: 0, headersTimeout: 0 });
const sshd = createHollowSshd(new Map(hollowNodes.map(({ name, address }) => [address, name])), dockerServer);

const ssh = createServer({ noDelay: true }, (socket) => {
  const name = byAddress.get(socket.localAddress ?? '')?.name ?? '';
  const open = sockets.get(name) ?? new Set();
  sockets.set(name, open.add(socket));
  socket.on('error', () => undefined).on('close', () => open.delete(socket));
  if (faults.get(name) === 'silent') socket.resume();
  else sshd.serve(socket);
});

/** Serves a component's health port for all nodes. */
function serveHealthPort(component: string, port: number): void {
  const server = createHttpServer(({ socket }, response) => {
    const isRunning = byAddress.get(socket.localAddress ?? '')?.docker.isRunning(component) === true;
    response.writeHead(isRunning ? 200 : 503).end();
  });
  server.listen(port, '0.0.0.0');
}
serveHealthPort('kubelet', ports.kubeletHealth);
serveHealthPort('kube-proxy', ports.proxyHealth);

async function executeFleetOrder(order: FleetCommand): Promise<Partial<FleetAnswer>> {
  if (order.order === 'kill') {
    const milliseconds = await byName.get(order.node)?.docker.kill(order.component);
    return milliseconds === undefined ? {} : { milliseconds };
  }
  if (order.order === 'break')
    for (const name of order.nodes) {
      faults.set(name, order.fault);
      // A real machine that disappears leaves its connections hanging. This simulation closes them.
      for (const socket of sockets.get(name) ?? []) socket.destroy();
    }
  return {};
}

process.on('message', (order: FleetCommand) => {
  executeFleetOrder(order)
    .then((result) => {
      const { user, system } = process.cpuUsage();
      const streams = hollowNodes.reduce((sum, { docker }) => sum + docker.streams(), 0);
      const answer: FleetAnswer = { cpu: user + system, logins: sshd.counts.logins, streams, ...result };
      process.send?.(answer);
    })
    .catch(logError);
});
process.on('disconnect', () => process.exit());
ssh.listen(22, '0.0.0.0', () => process.send?.('ready'));
