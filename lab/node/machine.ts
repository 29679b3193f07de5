import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { run } from '../command.ts';
import type { RunOptions } from '../command.ts';
import { exitsWithin, runningProcess, signalIfRunning, startProcess, stopProcess, waitUntil } from '../processes.ts';
import type { NodeContext } from '../state.ts';
import { makeCgroup, moveInitParentOut, removeCgroup } from './cgroups.ts';

/** A simulated machine: a set of Linux namespaces with an init process. It does not have to be a node of a lab. */
export interface Machine {
  /** The machine's directory. Must contain files/ at boot; upper/, work/ and disk/ are created in it. */
  readonly directory: string;
  /** The read-only lower layer of the machine's root overlay. */
  readonly lower: string;
  /** A path of two parts: the lab's cgroup, then the node's cgroup. */
  readonly cgroup: string;
  /** Path of the file that holds the machine's process record (PID, start time and boot id). */
  readonly record: string;
  readonly log: string;
  /** Whether the machine runs until killMachine is called (`its own`), or dies with the process that booted it (`its starter’s`). */
  readonly life: 'its own' | 'its starter’s';
}

/** Starts the machine's init and returns its PID as the host sees it. The machine has no network until the caller adds eth0. */
export async function bootMachine(machine: Machine): Promise<number> {
  const groups = makeCgroup(machine.cgroup);
  const namespaces = ['--net', '--mount', '--uts', '--ipc', '--pid', '--cgroup', '--propagation', 'private'];
  const dieWithParent = machine.life === 'its own' ? [] : ['setpriv', '--pdeathsig', 'KILL'];
  const init = ['/bin/sh', join(import.meta.dirname, 'init.sh'), machine.directory, machine.lower];
  const { pid: initParentPid } = await startProcess(
    [...dieWithParent, 'unshare', ...namespaces, '--fork', '--kill-child', ...init],
    {
      record: machine.record,
      log: machine.log,
      before: groups.map((group) => `echo $$ >'${group}/cgroup.procs'\n`).join(''),
    },
  );
  const waitOptions = { log: machine.log, record: machine.record };
  const pid = await waitUntil('the node’s init', async () => initPid(machine), waitOptions);
  moveInitParentOut(machine.cgroup, initParentPid);
  return pid;
}

/** PID of the machine's init in the host's numbering, or undefined when it is off. */
export function initPid({ record }: Pick<Machine, 'record'>): number | undefined {
  const parentPid = runningProcess(record)?.pid;
  if (parentPid === undefined) return undefined;
  const children = readOrEmpty(`/proc/${parentPid}/task/${parentPid}/children`).trim().split(' ');
  // Look for the child that is PID 1 in its namespace: before `unshare` runs, the recorded process is a shell with other children.
  const init = children.find((pid) => /^NSpid:.*\t1$/m.test(readOrEmpty(`/proc/${pid}/status`)));
  return init === undefined ? undefined : Number(init);
}

function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** PID of a lab's node on the host, or undefined when the node is off. */
export function nodePid({ paths, node }: Pick<NodeContext, 'paths' | 'node'>): number | undefined {
  return initPid({ record: paths.record(`node-${node.name}`) });
}

/** Waits until Docker, containerd and, when an address is given, sshd answer. */
export async function waitForServices(machine: Machine, address: string | undefined): Promise<void> {
  const waitOptions = { log: machine.log, record: machine.record, timeoutMilliseconds: 90_000 };
  const socketPath = dockerSocket(machine);
  await waitUntil(
    'Docker in the node',
    async () => (socketPath && (await answersDockerPing(socketPath))) || undefined,
    waitOptions,
  );
  if (address !== undefined) {
    await waitUntil('sshd in the node', async () => (await isPortOpen(address, 22)) || undefined, waitOptions);
  }
}

/** The Docker socket as the host sees it, or undefined when the machine is off. */
export function dockerSocket(machine: Pick<Machine, 'record'>): string | undefined {
  const pid = initPid(machine);
  return pid === undefined ? undefined : `/proc/${pid}/root/run/docker.sock`;
}

function answersDockerPing(socketPath: string): Promise<boolean> {
  return new Promise((resolve) => {
    const req = request({ socketPath, path: '/_ping', timeout: 2000 }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    req.on('timeout', () => req.destroy());
    req.on('error', () => resolve(false));
    req.end();
  });
}

/** Whether `host` accepts TCP connections on `port`. */
export function isPortOpen(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1000 });
    const finish = (open: boolean) => {
      socket.destroy();
      resolve(open);
    };
    socket.on('connect', () => finish(true));
    socket.on('timeout', () => finish(false));
    socket.on('error', () => finish(false));
  });
}

const environment = {
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  HOME: '/root',
  LANG: 'C.UTF-8',
};

/** The command line that runs `argv` inside the machine whose init is `pid`. */
export function nsenterCommand(pid: number, argv: readonly string[]): [string, ...string[]] {
  const namespaces = ['--net', '--mount', '--uts', '--ipc', '--pid', '--cgroup'];
  return ['nsenter', '--target', String(pid), ...namespaces, '--', ...argv];
}

/** Runs a command as root inside the machine and returns its output. Throws LabError if the command fails. */
export function runInside(pid: number, argv: readonly string[], input?: string | Readable): Promise<string> {
  const [command, ...rest] = nsenterCommand(pid, argv);
  return run(command, rest, runOptionsFor(input));
}

/** How the lab starts a command that runs in a node: with a node's environment instead of the host's. */
export function runOptionsFor(input: string | Readable | undefined): RunOptions {
  return input === undefined ? { env: environment } : { env: environment, input };
}

/** Kills every process of the machine at once, like a power failure, and returns when all have exited. */
export async function killMachine(machine: Machine): Promise<void> {
  const pid = initPid(machine);
  if (pid !== undefined) signalIfRunning(pid, 'SIGKILL');
  // Wait for the init's parent to reap the init before killing the parent. Otherwise the init may stay behind as a zombie.
  await exitsWithin(machine.record, 10_000);
  await stopProcess(machine.record, { signal: 'SIGKILL' });
}

/** Removes a dead machine's cgroups from the host, but not its directory. Returns the cgroups that are still busy. */
export function removeMachineCgroups(machine: Machine): Promise<string[]> {
  return removeCgroup(machine.cgroup);
}
