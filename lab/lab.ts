import { existsSync, readFileSync } from 'node:fs';
import { tryRun } from './command.ts';
import { tearDown } from './down.ts';
import { LabError } from './errors.ts';
import { ensureImageStore } from './images/image-store.ts';
import { withLock } from './lock.ts';
import type { LabNode } from './node/controls.ts';
import { openNode } from './node/lab-node.ts';
import { destroyNode, powerOn, prepareDisk } from './node/nodes.ts';
import { runningProcess, stopProcess } from './processes.ts';
import { silentProgress } from './progress.ts';
import type { Progress } from './progress.ts';
import { requireRootUser } from './requirements.ts';
import { ensureNodeRoot, ensureRootFileSystems } from './roots.ts';
import { setRoutes } from './routes.ts';
import { ensurePackageProxy } from './servers/packages.ts';
import { serverTools } from './servers/server.ts';
import type { ServerName } from './servers/server.ts';
import { readVaultKeys, seal, unseal } from './servers/vault.ts';
import { environment } from './settings.ts';
import { machineKindOf, pathsOf, readRecord, stateDirectoryOf, writeRecord } from './state.ts';
import type { LabPaths, LabRecord } from './state.ts';
import { resolveTools } from './toolchain.ts';
import { bringUp, servers, withNode } from './up.ts';
import type { NodeKindOptions, UpOptions } from './up.ts';
import { powerOnVirtualMachine } from './virtual-machine/power.ts';
import { endWorkers, startWorkers } from './workers.ts';
import type { WorkerOptions } from './workers.ts';

export interface OpenLabOptions {
  readonly name?: string;
  /** Receives the lab's progress messages; by default they are dropped. */
  readonly progress?: Progress;
}

/**
 * One lab: real servers (Temporal, Vault and the management etcd) and real nodes on this machine. Every method is safe to call again, and
 * throws LabError on failure.
 */
export interface Lab {
  readonly name: string;
  readonly paths: LabPaths;
  /** Returns the stored description of the lab: its addresses, ports and nodes. Throws LabError when the lab is not up. */
  record(): LabRecord;
  up(options?: UpOptions): Promise<LabRecord>;
  down(): Promise<void>;
  /** The environment variables that `lab env` prints. */
  environment(): Record<string, string>;
  nodes(): LabNode[];
  node(name: string): LabNode;
  addNode(name: string, kind?: NodeKindOptions): Promise<LabNode>;
  removeNode(name: string): Promise<void>;
  startServer(name: ServerName): Promise<void>;
  stopServer(name: ServerName, how?: 'stop' | 'kill'): Promise<void>;
  restartServer(name: ServerName): Promise<void>;
  sealVault(): Promise<void>;
  unsealVault(): Promise<void>;
  /** Starts `options.count` Temporal worker processes and returns their PIDs. */
  startWorkers(options?: WorkerOptions): Promise<number[]>;
  /** Ends the Temporal worker processes. */
  endWorkers(how?: 'stop' | 'kill'): Promise<void>;
  /** Lets pods of different nodes reach each other; without an argument the pod CIDRs are read from Kubernetes. */
  setPodRoutes(podCidrs?: Readonly<Record<string, string>>): Promise<Record<string, string>>;
  /**
   * Runs a program with the lab's environment, e.g. kubectl or cke-client, and returns its exit code and output. A kubectl
   * that would find no server in the lab's kubeconfig is not started, because it would try its default address; the exit code is 1.
   */
  run(command: string, args: readonly string[], input?: string): ReturnType<typeof tryRun>;
}

/** Opens a lab by name; the lab need not be up. Throws LabError for an invalid name. */
export function openLab({ name = 'demo', progress = silentProgress() }: OpenLabOptions = {}): Lab {
  const paths = pathsOf(stateDirectoryOf(name));
  const locked = async <T>(work: () => Promise<T>): Promise<T> => {
    requireRootUser();
    return withLock(`${paths.directory}.lock`, progress, work);
  };
  const record = (): LabRecord => readRecord(paths.directory) ?? throwNotUp(name);
  const vaultToken = () => readVaultKeys(paths).rootToken;
  const labEnvironment = () =>
    environment({ lab: record(), paths, vaultToken: vaultToken(), path: process.env.PATH ?? '' });
  const serverContext = async () => ({ lab: record(), paths, tools: await resolveTools(serverTools, progress) });
  const node = (nodeName: string): LabNode => {
    const found = record().nodes.find((candidate) => candidate.name === nodeName);
    if (found === undefined) return throwNoSuchNode(nodeName, record());
    return openNode({ lab: record(), paths, node: found }, progress);
  };
  const startServer = async (server: ServerName) => {
    if (runningProcess(paths.record(server)) === undefined) await servers[server].start(await serverContext());
  };
  const stopServer = (server: ServerName, how: 'stop' | 'kill' = 'stop') =>
    stopProcess(paths.record(server), { signal: how === 'kill' ? 'SIGKILL' : 'SIGTERM' });
  const run: Lab['run'] = async (command, args, input) => {
    const env = { ...process.env, ...labEnvironment() };
    if (command === 'kubectl' && lacksServer(args, paths.kubeconfig))
      return { code: 1, stdout: '', stderr: `${paths.kubeconfig} is missing or names no API server\n` };
    return tryRun(command, args, { env, ...(input === undefined ? {} : { input }) });
  };

  return {
    name,
    paths,
    record,
    up: (options = {}) => locked(() => bringUp(name, paths, options, progress)),
    down: () => locked(() => tearDown(paths, progress)),
    environment: labEnvironment,
    nodes: () => record().nodes.map(({ name: nodeName }) => node(nodeName)),
    node,
    addNode: (nodeName, kind = {}) =>
      locked(() => addNode({ name: nodeName, kind, lab: record(), paths, progress })).then(() => node(nodeName)),
    removeNode: (nodeName) =>
      locked(async () => {
        await destroyNode({ lab: record(), paths, node: node(nodeName) });
        writeRecord(paths.directory, { ...record(), nodes: record().nodes.filter((other) => other.name !== nodeName) });
      }),
    startServer,
    stopServer,
    restartServer: async (server) => {
      await stopServer(server);
      await startServer(server);
    },
    sealVault: () => seal(record(), paths),
    unsealVault: () => unseal(record(), paths),
    startWorkers: (options) => startWorkers(record(), paths, options),
    endWorkers: (how = 'stop') => endWorkers(paths, how),
    setPodRoutes: (podCidrs) => setRoutes({ lab: record(), paths, kubectl: (args) => run('kubectl', args), podCidrs }),
    run,
  };
}

/** Whether kubectl needs an API server for these arguments, and neither they nor the file `kubeconfig` name one. */
function lacksServer(args: readonly string[], kubeconfig: string): boolean {
  if (args.some((word) => /^--(kubeconfig|server|client)(=|$)/.test(word))) return false;
  return !existsSync(kubeconfig) || !/\bserver"?:/.test(readFileSync(kubeconfig, 'utf8'));
}

interface AddNodeOptions {
  readonly name: string;
  readonly kind: NodeKindOptions;
  readonly lab: LabRecord;
  readonly paths: LabPaths;
  readonly progress: Progress;
}

async function addNode({ name, kind, lab, paths, progress }: AddNodeOptions): Promise<void> {
  if (!/^[a-z0-9]([a-z0-9-]{0,60}[a-z0-9])?$/.test(name)) {
    throw new LabError({
      what: `"${name}" cannot be a node's name`,
      why: 'the name is also used as the host name',
      fix: 'e.g. worker-3',
    });
  }
  const updatedLab = lab.nodes.some((node) => node.name === name) ? lab : withNode(lab, name, kind);
  writeRecord(paths.directory, updatedLab);
  const node = updatedLab.nodes.find((candidate) => candidate.name === name) ?? throwNoSuchNode(name, updatedLab);
  await ensurePackageProxy(updatedLab, paths);
  if (node.machine) return powerOnVirtualMachine({ lab: updatedLab, paths, node }, progress);
  const store = await ensureImageStore(await ensureRootFileSystems(progress), progress, updatedLab.images);
  const lower = await ensureNodeRoot(machineKindOf(node), progress);
  await progress.phase(`starting ${name} at ${node.address}`, async () => {
    await prepareDisk({ lab: updatedLab, paths, node }, { rootFileSystem: lower, imageStore: store });
    await powerOn({ lab: updatedLab, paths, node }, lower);
  });
}

function throwNotUp(name: string): never {
  throw new LabError({
    what: `the lab "${name}" is not up`,
    why: 'it has no record in its state directory',
    fix: `npm run lab -- up --name ${name}`,
  });
}

function throwNoSuchNode(name: string, lab: LabRecord): never {
  throw new LabError({
    what: `the lab "${lab.name}" has no node ${name}`,
    why: `its nodes are ${lab.nodes.map((node) => node.name).join(', ')}`,
    fix: `npm run lab -- node add ${name} --name ${lab.name}`,
  });
}
