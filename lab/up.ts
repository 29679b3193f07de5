import { existsSync, realpathSync, symlinkSync, rmSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { addressesOf, labId, nextNodeAddress, networkOf, nodeNames, preferredSlot, slotCount } from './addresses.ts';
import { run } from './command.ts';
import { LabError } from './errors.ts';
import { ensureImageStore } from './images/image-store.ts';
import type { ImageChoice } from './images/image-store.ts';
import { imageRecipes, toolsOf } from './images/images.ts';
import { ensureBridge, networkInUse } from './network.ts';
import { isPortOpen } from './node/machine.ts';
import { linkName, powerOn, prepareDisk } from './node/nodes.ts';
import type { Progress } from './progress.ts';
import { ensureProgramsInstalled } from './requirements.ts';
import { ensureNodeRoot, ensureRootFileSystems } from './roots.ts';
import { applyHostRoutes, readRoutes } from './routes.ts';
import { etcd } from './servers/etcd.ts';
import { ensurePackageProxy } from './servers/packages.ts';
import { ensurePki } from './servers/pki.ts';
import { ensureRegistry } from './servers/registry.ts';
import { serverNames, serverTools } from './servers/server.ts';
import type { Server, ServerContext, ServerName } from './servers/server.ts';
import { temporal } from './servers/temporal.ts';
import { vault } from './servers/vault.ts';
import { settingsText } from './settings.ts';
import { machineKindOf, makeDirectories, readRecord, repository, writeAtomically, writeRecord } from './state.ts';
import type { LabPaths, LabRecord } from './state.ts';
import type { Setup, System } from './systems.ts';
import { resolveTools } from './toolchain.ts';
import { powerOnVirtualMachine } from './virtual-machine/power.ts';

export interface UpOptions {
  readonly controlPlanes?: number;
  readonly workers?: number;
  readonly spares?: number;
  /** Which images the nodes hold, e.g. additional images of the older versions from which an upgrade starts. */
  readonly images?: ImageChoice;
  /** Debian releases, assigned to the nodes round-robin. If absent, all nodes run bookworm. */
  readonly systems?: readonly System[];
  readonly setup?: Setup;
  /** A /24 such as "10.88.7.0/24". If absent, the subnet is chosen automatically. */
  readonly subnet?: string;
  /** The first of the lab's 20 ports. If absent, it is chosen automatically. */
  readonly portBase?: number;
}

export const servers: Readonly<Record<ServerName, Server>> = { temporal, vault, etcd };

/** Builds the missing parts of a lab and starts the stopped parts. An existing lab keeps its nodes and addresses. Throws LabError. */
export async function bringUp(
  name: string,
  paths: LabPaths,
  options: UpOptions,
  progress: Progress,
): Promise<LabRecord> {
  await ensureProgramsInstalled(progress);
  ensureKernelLimits(progress);
  const lab = readRecord(paths.directory) ?? (await newLabRecord(name, paths, options));
  // In parallel: compiling needs the CPU, while building the root file systems mostly waits for Debian's packages.
  const [tools, { roots, nodeRoots }] = await Promise.all([
    resolveTools([...serverTools, ...toolsOf(imageRecipes)], progress),
    ensureRootsOf(lab, progress),
  ]);
  const store = await ensureImageStore(roots, progress, lab.images);
  writeRecord(paths.directory, lab);
  makeDirectories(paths);
  await progress.phase('keys and certificates', async () => {
    await ensureSshKey(paths);
    await ensurePki(lab, paths);
    writeAtomically(paths.settings, settingsText(lab, paths), 0o600);
    linkPrograms(paths, tools);
  });
  await ensureBridge(lab);
  await ensurePackageProxy(lab, paths);
  await ensureRegistry(lab, paths, store);
  await Promise.all([
    progress.phase('starting Temporal, Vault and etcd', () => startServers({ lab, paths, tools })),
    progress.phase(`starting ${lab.nodes.length} nodes`, () => startNodes({ lab, paths, store, nodeRoots, progress })),
  ]);
  return lab;
}

/** Returns the root file systems for the images (`roots`) and each node's root file system by node name (`nodeRoots`). */
async function ensureRootsOf(lab: LabRecord, progress: Progress) {
  const roots = await ensureRootFileSystems(progress);
  const nodeRoots = new Map<string, string>();
  for (const node of lab.nodes.filter(({ machine }) => !machine))
    nodeRoots.set(node.name, await ensureNodeRoot(machineKindOf(node), progress));
  return { roots, nodeRoots };
}

/**
 * Chooses the addresses of a new lab. A slot is a numbered pair of a subnet and a port range. The lab gets the first free slot, starting
 * at its preferred slot.
 */
async function newLabRecord(name: string, paths: LabPaths, options: UpOptions): Promise<LabRecord> {
  const id = labId(paths.directory);
  const network =
    options.subnet === undefined ? undefined : (networkOf(options.subnet) ?? throwBadSubnet(options.subnet));
  const first = preferredSlot(paths.directory);
  for (let tried = 0; tried < slotCount; tried++) {
    const slot = (first + tried) % slotCount;
    const addresses = addressesOf({
      slot,
      ...(network === undefined ? {} : { network }),
      ...(options.portBase === undefined ? {} : { portBase: options.portBase }),
    });
    const taken =
      (await networkInUse(networkOf(addresses.subnet) ?? '', `ckb${id}`)) ||
      (await Promise.all(Object.values(addresses.ports).map((port: number) => isPortOpen('127.0.0.1', port)))).includes(
        true,
      );
    if (taken && network === undefined && options.portBase === undefined) continue;
    const { controlPlanes = 3, workers = 2, spares = 0, images, systems = [], setup } = options;
    const labBase = { ...addresses, name, slot, bridge: `ckb${id}`, cgroup: `cke-lab-${id}` };
    const emptyLab: LabRecord = {
      ...labBase,
      ...(images !== undefined && images !== 'present' && { images }),
      nodes: [],
    };
    return nodeNames({ controlPlanes, workers, spares }).reduce(
      (lab, node, index) => withNode(lab, node, { system: systems[index % systems.length], setup }),
      emptyLab,
    );
  }
  throw new LabError({
    what: 'there is no room for another lab',
    why: `all ${slotCount} subnets 10.88.0.0/24 to 10.88.255.0/24, or their ports, are in use`,
    fix: 'choose with --subnet and --port-base, or take a lab down',
  });
}

function throwBadSubnet(subnet: string): never {
  throw new LabError({
    what: `"${subnet}" cannot be the lab's subnet`,
    why: 'it is not a /24 network',
    fix: 'e.g. 10.88.7.0/24',
  });
}

export interface NodeKindOptions {
  /** The default is `bookworm`. */
  readonly system?: System | undefined;
  /** The default is `prepared`. */
  readonly setup?: Setup | undefined;
  /** A virtual machine with Debian 13 as an installer leaves it. Excludes `system` and `setup`. */
  readonly machine?: boolean | undefined;
}

/** Returns the lab record with one more node, which gets the next free address. */
export function withNode(
  lab: LabRecord,
  name: string,
  { system, setup, machine = false }: NodeKindOptions = {},
): LabRecord {
  if (machine && (system ?? setup) !== undefined) {
    throw new LabError({
      what: 'a virtual machine has no choice of system or setup',
      why: 'it is always Debian 13, as an installer leaves it',
      fix: 'leave out --system and --setup, or --machine',
    });
  }
  const address = nextNodeAddress(
    lab.subnet,
    lab.nodes.map((node) => node.address),
  );
  const link = linkName(lab.bridge.slice(3), name);
  const kind = { ...(system !== undefined && { system }), ...(setup !== undefined && { setup }) };
  return { ...lab, nodes: [...lab.nodes, { name, address, link, ...kind, ...(machine && { machine }) }] };
}

async function ensureSshKey({ sshKey }: LabPaths): Promise<void> {
  if (existsSync(`${sshKey}.pub`)) return;
  rmSync(sshKey, { force: true });
  await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-C', 'cke lab', '-f', sshKey]);
}

/** Fills the directory that `lab env` puts on PATH: links to the lab's programs, and a cke-client that uses this Node.js binary. */
export function linkPrograms(paths: LabPaths, tools: ServerContext['tools']): void {
  for (const name of serverTools) {
    // Resolved first: in a shell with `lab env`, the program found on PATH is the very link that is replaced here.
    const program = realpathSync(tools(name));
    rmSync(join(paths.bin, name), { force: true });
    symlinkSync(program, join(paths.bin, name));
  }
  const wrapper = `#!/bin/sh\nexec '${execPath}' '${join(repository, 'client', 'main.ts')}' "$@"\n`;
  writeAtomically(join(paths.bin, 'cke-client'), wrapper, 0o755);
}

async function startServers(context: ServerContext): Promise<void> {
  await Promise.all(serverNames.map((name) => servers[name].start(context)));
}

interface StartNodesOptions {
  readonly lab: LabRecord;
  readonly paths: LabPaths;
  /** Path of the image store. */
  readonly store: string;
  /** The root file system of each node, by node name. */
  readonly nodeRoots: ReadonlyMap<string, string>;
  readonly progress: Progress;
}

async function startNodes({ lab, paths, store, nodeRoots, progress }: StartNodesOptions): Promise<void> {
  await ensureBridge(lab);
  await applyHostRoutes(lab, readRoutes(paths));
  await Promise.all(
    lab.nodes.map(async (node) => {
      if (node.machine) return powerOnVirtualMachine({ lab, paths, node }, progress);
      const nodeRoot = nodeRoots.get(node.name) ?? '';
      await prepareDisk({ lab, paths, node }, { rootFileSystem: nodeRoot, imageStore: store });
      await powerOn({ lab, paths, node }, nodeRoot);
      progress.log(`${node.name} is ready at ${node.address}`);
    }),
  );
}

/** Kernel limits that all nodes on a machine share. Five nodes use up the usual default of 128 inotify instances. */
const minimumLimits: Readonly<Record<string, number>> = {
  'fs/inotify/max_user_instances': 8192,
  'fs/inotify/max_user_watches': 524_288,
};

/** Raises kernel limits that are too low for several nodes, until the next boot. Throws LabError if a limit cannot be raised. */
function ensureKernelLimits(progress: Progress): void {
  for (const [name, minimum] of Object.entries(minimumLimits)) {
    const file = `/proc/sys/${name}`;
    const value = Number(readFileSync(file, 'utf8'));
    if (value >= minimum) continue;
    const setting = name.replaceAll('/', '.');
    try {
      writeFileSync(file, String(minimum));
    } catch {
      throw new LabError({
        what: `${setting} is ${value}, which is too low`,
        why: 'every kubelet, kube-proxy and container engine watches files, and all nodes share this limit',
        fix: `as root on the machine that runs the lab: sysctl -w ${setting}=${minimum}`,
      });
    }
    progress.log(`raised ${setting} from ${value} to ${minimum}, until the next boot`);
  }
}
