import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { setTimeout as sleep } from 'node:timers/promises';
import { run, tryRun } from '../command.ts';
import { connectVirtualMachine, deleteLink, linkExists, macAddressOf, setLink } from '../network.ts';
import { commonNodeFiles } from '../node/files.ts';
import { packagePort } from '../servers/packages.ts';
import { ensureProcess, runningProcess, startProcess, stopProcess, waitUntil } from '../processes.ts';
import type { Progress } from '../progress.ts';
import { applyNodeRoutes, readRoutes } from '../routes.ts';
import { writeAtomically } from '../state.ts';
import type { NodeContext } from '../state.ts';
import { ensureBaseDisk, ownFilesName } from './base-disk.ts';
import { ensureQemuInstalled, optionValue, qemuCommand } from './qemu.ts';
import { controlSocket, knownHostsFile, sshArguments, sshCommand } from './ssh.ts';

/** The process record and the log of the machine's QEMU. The log holds the machine's console. */
export const qemuProcess = ({ paths, node }: NodeContext): { record: string; log: string } => ({
  record: paths.record(`node-${node.name}`),
  log: paths.log(`node-${node.name}`),
});

/**
 * Switches a virtual machine on, after creating its disk if it has none. Returns when it has booted, sshd answers and its clock is
 * synchronised. A machine that is already on is not rebooted. Throws LabError.
 */
export async function powerOnVirtualMachine(context: NodeContext, progress: Progress): Promise<void> {
  const { lab, paths, node } = context;
  const at = (name: string) => join(paths.node(node.name), name);
  await ensureQemuInstalled(progress);
  if (!existsSync(at('disk.qcow2'))) await createDisk(context, await ensureBaseDisk(progress));
  await ensureProcess([execPath, join(import.meta.dirname, 'time-server.ts'), lab.gateway], {
    record: paths.record('time'),
    log: paths.log('time'),
  });
  if (runningProcess(qemuProcess(context).record) === undefined || !(await linkExists(node.link))) {
    await powerOffVirtualMachine(context);
    await connectVirtualMachine(lab, node);
    const argv = [
      ...qemuCommand({ base: at('base'), disk: { file: at('disk.qcow2'), format: 'qcow2' } }),
      ['-fw_cfg', `name=${ownFilesName},file=${optionValue(at('files.tar'))}`],
      ['-netdev', `tap,id=lab,ifname=${node.link},script=no,downscript=no`],
      ['-device', `virtio-net-pci,netdev=lab,addr=8,romfile=,mac=${macAddressOf(node.address)}`],
    ].flat();
    await startProcess(argv, qemuProcess(context));
  }
  await setLink(node.link, 'up');
  await progress.phase(`booting ${node.name} at ${node.address}`, () => waitUntilBooted(context));
  await applyNodeRoutes(context, readRoutes(paths));
}

/** Simulates a power failure: what the machine has not written to its disk is lost. */
export async function powerOffVirtualMachine(context: NodeContext): Promise<void> {
  await stopProcess(qemuProcess(context).record, { signal: 'SIGKILL' });
  await deleteLink(context.node.link);
  if (existsSync(controlSocket(context))) await tryRun('ssh', ['-O', 'exit', ...sshArguments(context)]);
  rmSync(controlSocket(context), { force: true });
}

async function waitUntilBooted(context: NodeContext): Promise<void> {
  const options = { ...qemuProcess(context), timeoutMilliseconds: 900_000 };
  const succeeds = (script: string) => async () => {
    const [command, ...args] = sshCommand(context, ['sh', '-c', script]);
    return (await tryRun(command, args)).code === 0 || sleep(2000, undefined);
  };
  const { name } = context.node;
  await waitUntil(
    `${name} to boot`,
    succeeds('systemctl is-system-running --wait | grep -qE "running|degraded"'),
    options,
  );
  await waitUntil(`the clock of ${name}`, succeeds('test -e /run/systemd/timesync/synchronized'), options);
}

/** Creates the machine's own files, and an overlay on the base disk. The overlay comes last, so that an interrupted call is repeated. */
async function createDisk(context: NodeContext, base: string): Promise<void> {
  const { paths, node } = context;
  const at = (name: string) => join(paths.node(node.name), name);
  rmSync(paths.node(node.name), { recursive: true, force: true });
  for (const [path, text] of Object.entries(ownFiles(context))) writeAtomically(join(at('files'), path), text);
  mkdirSync(at('files/etc/ssh'));
  await run('ssh-keygen', ['-A', '-f', at('files')]);
  const hostKey = readFileSync(at('files/etc/ssh/ssh_host_ed25519_key.pub'), 'utf8');
  writeAtomically(knownHostsFile(context), `${node.address} ${hostKey}`);
  await run('tar', ['-C', at('files'), '-cf', at('files.tar'), '.']);
  symlinkSync(base, at('base'));
  await run('qemu-img', ['create', '-f', 'qcow2', '-b', join(base, 'disk.raw'), '-F', 'raw', at('disk.new')]);
  renameSync(at('disk.new'), at('disk.qcow2'));
}

/** The files in which an installer puts the answers to its questions, by path. */
function ownFiles({ lab, paths, node }: NodeContext): Record<string, string> {
  const caCertificate = readFileSync(paths.pki('ca.crt'), 'utf8');
  const common = commonNodeFiles({ lab, node, machineId: randomBytes(16).toString('hex'), caCertificate });
  return {
    ...Object.fromEntries(common.map(({ path, text }) => [path, text])),
    'home/cke/.ssh/authorized_keys': readFileSync(`${paths.sshKey}.pub`, 'utf8'),
    'etc/network/interfaces.d/lab': [
      'auto enp0s8',
      'iface enp0s8 inet static',
      `  address ${node.address}/${lab.prefixLength}`,
      `  gateway ${lab.gateway}`,
      // timesyncd's first request comes before the network is up, and its next one up to two minutes later.
      '  up systemctl --no-block try-restart systemd-timesyncd',
      '',
    ].join('\n'),
    'etc/systemd/resolved.conf.d/lab.conf': `[Resolve]\nDNS=${lab.gateway}\n`,
    'etc/systemd/timesyncd.conf.d/lab.conf': `[Time]\nNTP=${lab.gateway}\nFallbackNTP=\n`,
    'etc/apt/apt.conf.d/90proxy': `Acquire::http::Proxy "http://${lab.gateway}:${packagePort}";\n`,
  };
}
