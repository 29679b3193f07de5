import { readFileSync } from 'node:fs';
import { run, tryRun } from '../command.ts';
import { LabError } from '../errors.ts';
import type { NodeControls, NodeService } from '../node/controls.ts';
import { runningProcess } from '../processes.ts';
import type { Progress } from '../progress.ts';
import type { NodeContext } from '../state.ts';
import { powerOffVirtualMachine, powerOnVirtualMachine, qemuProcess } from './power.ts';
import { sshCommand } from './ssh.ts';

/** Linux counts CPU time in /proc in hundredths of a second. */
const millisecondsPerTick = 10;

/** Returns the controls of a virtual machine. Commands reach it through its network, so not while it is partitioned. */
export function virtualMachineControls(context: NodeContext, progress: Progress): NodeControls {
  const qemuPid = () => runningProcess(qemuProcess(context).record)?.pid;
  const refuse = (what: string, fix: string): never => {
    throw new LabError({
      what,
      why: `${context.node.name} is a virtual machine, which the lab reaches only by SSH`,
      fix,
    });
  };
  const systemctl = async (verb: 'start' | 'stop', service: NodeService) => {
    if (service === 'sshd') refuse(`the lab cannot ${verb} sshd`, 'partition the node instead');
    const units = service === 'dockerd' ? ['docker.socket', 'docker.service'] : ['containerd.service'];
    const [command, ...args] = sshCommand(context, ['systemctl', verb, ...units]);
    await run(command, args);
  };
  return {
    disk: () => refuse('the host cannot open the node’s files', 'use exec'),
    dockerSocket: () => refuse('the host cannot open the node’s Docker socket', 'run docker with exec'),
    pid: () => undefined,
    isOn: () => qemuPid() !== undefined,
    commandLine: (argv) => sshCommand(context, argv),
    fetch: async (url) => {
      const [command, ...args] = sshCommand(context, ['curl', '--silent', '--fail', '--max-time', '10', '--url', url]);
      const { code, stdout } = await tryRun(command, args);
      return code === 0 ? stdout : undefined;
    },
    powerOff: () => powerOffVirtualMachine(context),
    powerOn: () => powerOnVirtualMachine(context, progress),
    stopService: (service) => systemctl('stop', service),
    startService: (service) => systemctl('start', service),
    processorMilliseconds: () => {
      const pid = qemuPid();
      if (pid === undefined) return undefined;
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      const [user, system] = stat
        .slice(stat.lastIndexOf(')') + 2)
        .split(' ')
        .slice(11, 13);
      return (Number(user) + Number(system)) * millisecondsPerTick;
    },
  };
}
