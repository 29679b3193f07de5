import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { z } from 'zod';
import type { LabAddresses } from './addresses.ts';
import { LabError } from './errors.ts';
import type { moreImages } from './images/images.ts';
import { setups, systems } from './systems.ts';
import type { MachineKind } from './systems.ts';

const nodeRecord = z.object({
  name: z.string(),
  address: z.string(),
  /** Name of the host's end of the node's veth pair, or of a virtual machine's tap device. */
  link: z.string(),
  /** The default is `bookworm`. */
  system: z.enum(systems).optional(),
  /** The default is `prepared`. */
  setup: z.enum(setups).optional(),
  /** Set if the node is a virtual machine instead of a set of namespaces. It then has neither `system` nor `setup`. */
  machine: z.literal(true).optional(),
});

const labRecord = z.object({
  name: z.string(),
  /** A number that no other lab on this machine uses. It determines the lab's subnet and ports. */
  slot: z.number(),
  subnet: z.string(),
  gateway: z.string(),
  prefixLength: z.number(),
  ports: z.object({
    temporal: z.number(),
    temporalUi: z.number(),
    vault: z.number(),
    vaultCluster: z.number(),
    etcdClient: z.number(),
    etcdPeer: z.number(),
    temporalHttp: z.number(),
    temporalMetrics: z.number(),
    workerMetrics: z.number(),
    codecServer: z.number(),
  }),
  bridge: z.string(),
  /** The parent of the nodes' cgroups, in every cgroup hierarchy. */
  cgroup: z.string(),
  /** Which additional images the nodes hold. If absent, they hold only the default images. */
  images: z.custom<keyof typeof moreImages>((set) => typeof set === 'string').optional(),
  nodes: z.array(nodeRecord),
});

/** One node's entry in the lab record. */
export type NodeRecord = Readonly<z.infer<typeof nodeRecord>>;

/** A namespace node's Debian release and setup, with the defaults applied. */
export function machineKindOf({ system = 'bookworm', setup = 'prepared' }: NodeRecord): MachineKind {
  return { system, setup };
}

/** The description of a lab. Written before any part of the lab is created, so that `lab down` knows what to remove. */
export type LabRecord = Readonly<z.infer<typeof labRecord>> & LabAddresses;

/** The repository's root. */
export const repository = dirname(import.meta.dirname);

/** The directory that holds all of a lab's state. Throws LabError unless `name` is a short label of letters, digits and dashes. */
export function stateDirectoryOf(name: string): string {
  if (!/^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$/.test(name)) {
    throw new LabError({
      what: `"${name}" cannot be a lab's name`,
      why: 'it becomes part of a path and of cgroup names',
      fix: 'use up to 32 lower-case letters, digits and dashes',
    });
  }
  return resolve(process.env.CKE_LAB_STATE ?? join(repository, '.lab'), name);
}

/** The directory in which built programs, nodes' root file systems and images are kept from one lab to the next. */
export function cacheDirectory(): string {
  const cache = process.env.XDG_CACHE_HOME ?? '';
  return resolve(process.env.CKE_LAB_CACHE ?? join(isAbsolute(cache) ? cache : join(homedir(), '.cache'), 'cke-lab'));
}

/** The record of a lab, or undefined when there is none. */
export function readRecord(stateDirectory: string): LabRecord | undefined {
  try {
    return labRecord.parse(JSON.parse(readFileSync(join(stateDirectory, 'lab.json'), 'utf8')));
  } catch {
    return undefined;
  }
}

export function writeRecord(stateDirectory: string, record: LabRecord): void {
  mkdirSync(stateDirectory, { recursive: true, mode: 0o755 });
  writeAtomically(join(stateDirectory, 'lab.json'), `${JSON.stringify(record, null, 2)}\n`);
}

/** Writes a file either completely or not at all. */
export function writeAtomically(file: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, text, { mode });
  renameSync(`${file}.new`, file);
}

/**
 * Returns a temporary path in which to build the content of `path`. The caller renames it to `path` when the build is complete. Also
 * removes the temporary paths that killed builds left behind. Each build gets its own path, because a child process of a killed build may
 * still be writing. Call this under the lock that guards `path`.
 */
export function freshPartialPath(path: string): string {
  for (const name of readdirSync(dirname(path))) {
    if (!name.startsWith(`${basename(path)}.partial`)) continue;
    try {
      rmSync(join(dirname(path), name), { recursive: true, force: true });
    } catch {
      // A process wrote to the directory during the removal; the next call removes it.
    }
  }
  return `${path}.partial-${process.pid}`;
}

/** Paths inside a lab's state directory. */
export function pathsOf(stateDirectory: string) {
  const at = (...parts: string[]) => join(stateDirectory, ...parts);
  return {
    directory: stateDirectory,
    settings: at('cke.yaml'),
    credentials: at('credentials'),
    kubeconfig: at('kubeconfig'),
    bin: at('bin'),
    sshKey: at('ssh', 'id_ed25519'),
    /** The PID file of a process. */
    record: (name: string) => at('run', `${name}.pid`),
    log: (name: string) => at('log', `${name}.log`),
    server: (name: string) => at(name),
    pki: (file: string) => at('pki', file),
    vaultKeys: at('vault', 'keys.json'),
    node: (name: string) => at('nodes', name),
  };
}

export type LabPaths = ReturnType<typeof pathsOf>;

/** A lab and one of its nodes. */
export interface NodeContext {
  readonly lab: LabRecord;
  readonly paths: LabPaths;
  readonly node: NodeRecord;
}

/** Creates the directories that the lab's processes write to as soon as they start. */
export function makeDirectories(paths: LabPaths): void {
  for (const directory of ['run', 'log', 'bin', 'pki', 'ssh', 'nodes', 'temporal', 'vault', 'etcd']) {
    mkdirSync(join(paths.directory, directory), { recursive: true, mode: 0o755 });
  }
  mkdirSync(paths.credentials, { recursive: true, mode: 0o700 });
}
