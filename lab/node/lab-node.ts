import { join } from 'node:path';
import { execPath } from 'node:process';
import { run, tryRun } from '../command.ts';
import type { RunOptions } from '../command.ts';
import { LabError } from '../errors.ts';
import { linkState, setLink } from '../network.ts';
import type { Progress } from '../progress.ts';
import { ensureNodeRoot } from '../roots.ts';
import { machineKindOf } from '../state.ts';
import type { NodeContext } from '../state.ts';
import { virtualMachineControls } from '../virtual-machine/node.ts';
import { processorMilliseconds } from './cgroups.ts';
import type { LabNode, NodeControls } from './controls.ts';
import { nodePid, nsenterCommand, runInside, runOptionsFor } from './machine.ts';
import { powerOff, powerOn } from './nodes.ts';

/** Returns the controls for one node of a lab. */
export function openNode(context: NodeContext, progress: Progress): LabNode {
  const { lab, node } = context;
  const { disk, isOn, ...controls } = (node.machine ? virtualMachineControls : namespaceControls)(context, progress);
  const state: LabNode['state'] = async () => {
    if (!isOn()) return 'off';
    return (await linkState(node.link)) === 'up' ? 'on' : 'partitioned';
  };
  const commandLine: LabNode['commandLine'] = async (argv) => {
    if (!isOn()) throwNodeOff(node.name, lab.name);
    if (node.machine && (await state()) === 'partitioned') throwPartitioned(node.name, lab.name);
    return controls.commandLine(argv);
  };
  const runWith =
    <Result>(runner: (command: string, args: string[], options: RunOptions) => Promise<Result>) =>
    async (argv: readonly string[], input?: string) => {
      const [command, ...args] = await commandLine(argv);
      return runner(command, args, runOptionsFor(input));
    };
  const [exec, tryExec] = [runWith(run), runWith(tryRun)];
  return {
    ...node,
    ...controls,
    get disk() {
      return disk();
    },
    commandLine,
    exec,
    tryExec,
    state,
    partition: () => setLink(node.link, 'down'),
    cutFrom: async (addresses) => {
      await exec(['nft', '-f', '-'], cutRules(addresses));
    },
    heal: async () => {
      await setLink(node.link, 'up');
      await tryExec(['nft', 'delete', 'table', 'inet', 'lab_cut']);
    },
  };
}

function namespaceControls(context: NodeContext, progress: Progress): NodeControls {
  const { lab, paths, node } = context;
  const pid = () => nodePid(context);
  const pidOrThrow = () => pid() ?? throwNodeOff(node.name, lab.name);
  return {
    disk: () => join(paths.node(node.name), 'disk'),
    pid,
    isOn: () => pid() !== undefined,
    dockerSocket: () => `/proc/${pidOrThrow()}/root/run/docker.sock`,
    commandLine: (argv) => nsenterCommand(pidOrThrow(), argv),
    fetch: (url) => fetchFrom(pidOrThrow(), url),
    powerOff: () => powerOff(context),
    powerOn: async () => powerOn(context, await ensureNodeRoot(machineKindOf(node), progress)),
    stopService: async (name) => {
      await runInside(pidOrThrow(), ['sh', '-c', `: >/run/lab/stopped/${name}; kill $(cat /run/lab/${name}.pid)`]);
    },
    startService: async (name) => {
      await runInside(pidOrThrow(), ['rm', '-f', `/run/lab/stopped/${name}`]);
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

function throwPartitioned(name: string, lab: string): never {
  throw new LabError({
    what: `no command can run in ${name}`,
    why: 'it is partitioned, and the lab reaches a virtual machine only by SSH',
    fix: `npm run lab -- node heal ${name} --name ${lab}`,
  });
}

function throwNodeOff(name: string, lab: string): never {
  throw new LabError({
    what: `${name} is off`,
    why: 'it was powered off, or the lab is not up',
    fix: `npm run lab -- node power-on ${name} --name ${lab}`,
  });
}
