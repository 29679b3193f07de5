import { join } from 'node:path';
import { execPath } from 'node:process';
import { tryRun } from './command.ts';
import type { RunResult } from './command.ts';
import { LabError } from './errors.ts';
import { linkState, setLink } from './network.ts';
import { processorMilliseconds } from './node/cgroups.ts';
import { tryRunInside, nodePid, runInside } from './node/machine.ts';
import { powerOff, powerOn } from './nodes.ts';
import type { Progress } from './progress.ts';
import { ensureNodeRoot } from './roots.ts';
import { machineKindOf } from './state.ts';
import type { NodeContext } from './state.ts';

/** Controls for one node: commands, power, network and services. */
export interface LabNode {
  readonly name: string;
  readonly address: string;
  /** Name of the host's network interface that leads to the node. */
  readonly link: string;
  /** Host path of the node's /var/lib. */
  readonly disk: string;
  /** Host PID of the node's init process, or undefined if the node is off. */
  pid(): number | undefined;
  /** Host path of the node's Docker socket. Throws LabError if the node is off. */
  dockerSocket(): string;
  /** Runs a command as root in the node and returns its output. Throws LabError if the command fails. */
  exec(argv: readonly string[], input?: string): Promise<string>;
  /** Like `exec`, but returns the exit code instead of throwing when the command fails. */
  tryExec(argv: readonly string[], input?: string): Promise<RunResult>;
  /** Fetches `url` from this node's network. Returns undefined unless a successful response arrives within two seconds. */
  fetch(url: string): Promise<string | undefined>;
  powerOff(): Promise<void>;
  /** Returns when Docker, containerd and sshd answer. */
  powerOn(): Promise<void>;
  /** Takes the node's network link down. */
  partition(): Promise<void>;
  /** Drops all packets from and to these addresses; other traffic is not affected. */
  cutFrom(addresses: readonly string[]): Promise<void>;
  /** Brings the link up again, and removes the rules of `cutFrom`. */
  heal(): Promise<void>;
  state(): Promise<'on' | 'off' | 'partitioned'>;
  /** Stops sshd, dockerd or containerd and keeps it down until startService. */
  stopService(name: NodeService): Promise<void>;
  startService(name: NodeService): Promise<void>;
  /** CPU time used by all of the node's processes since power-on, in milliseconds. */
  processorMilliseconds(): number | undefined;
}

export type NodeService = 'sshd' | 'dockerd' | 'containerd';

/** Returns the controls for one node of a lab. */
export function openNode(context: NodeContext, progress: Progress): LabNode {
  const { lab, paths, node } = context;
  const pid = () => nodePid(context);
  const pidOrThrow = () => pid() ?? throwNodeOff(node.name, lab.name);
  const exec = (argv: readonly string[], input?: string) => runInside(pidOrThrow(), argv, input);
  return {
    ...node,
    disk: join(paths.node(node.name), 'disk'),
    pid,
    dockerSocket: () => `/proc/${pidOrThrow()}/root/run/docker.sock`,
    exec,
    tryExec: (argv, input) => tryRunInside(pidOrThrow(), argv, input),
    fetch: (url) => fetchFrom(pidOrThrow(), url),
    powerOff: () => powerOff(context),
    powerOn: async () => powerOn(context, await ensureNodeRoot(machineKindOf(node), progress)),
    partition: () => setLink(node.link, 'down'),
    cutFrom: async (addresses) => {
      await exec(['nft', '-f', '-'], cutRules(addresses));
    },
    heal: async () => {
      await setLink(node.link, 'up');
      await tryRunInside(pidOrThrow(), ['nft', 'delete', 'table', 'inet', 'lab_cut']);
    },
    state: async () => {
      if (pid() === undefined) return 'off';
      return (await linkState(node.link)) === 'up' ? 'on' : 'partitioned';
    },
    stopService: async (name) => {
      await exec(['sh', '-c', `: >/run/lab/stopped/${name}; kill $(cat /run/lab/${name}.pid)`]);
    },
    startService: async (name) => {
      await exec(['rm', '-f', `/run/lab/stopped/${name}`]);
    },
    processorMilliseconds: () => processorMilliseconds(`${lab.cgroup}/${node.name}`),
  };
}

/** A node has no HTTP client of its own: the lab's own Node.js binary makes the request in the node's network namespace. */
async function fetchFrom(pid: number, url: string): Promise<string | undefined> {
  const script = `
    const answer = await fetch(process.argv[1], { signal: AbortSignal.timeout(2000) });
    process.stdout.write(await answer.text());
    process.exitCode = answer.ok ? 0 : 1;`;
  const argv = ['--target', String(pid), '--net', '--', execPath, '--input-type=module', '-e', script, url];
  const { code, stdout } = await tryRun('nsenter', argv);
  return code === 0 ? stdout : undefined;
}

function cutRules(addresses: readonly string[]): string {
  const set = `{ ${addresses.join(', ')} }`;
  return `add table inet lab_cut
flush table inet lab_cut
add chain inet lab_cut in { type filter hook input priority -300; }
add chain inet lab_cut out { type filter hook output priority -300; }
add rule inet lab_cut in ip saddr ${set} drop
add rule inet lab_cut out ip daddr ${set} drop
`;
}

function throwNodeOff(name: string, lab: string): never {
  throw new LabError({
    what: `${name} is off`,
    why: 'it was powered off, or the lab is not up',
    fix: `npm run lab -- node power-on ${name} --name ${lab}`,
  });
}
