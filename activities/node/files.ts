import { posix } from 'node:path';
import { z } from 'zod';
import { issuedCertificateSchema } from '../certificate-schemas.ts';
import { CkeError } from '../../cluster/errors.ts';
import {
  directoryHas,
  readArchive,
  readLargeFile,
  statArchive,
  writeArchive,
  writeLargeFile,
  type PathState,
} from './archive.ts';
import { installCniPrograms } from './cni-programs.ts';
import type { Engine } from './engine.ts';
import { ensureFileContainer, runFileContainer, type FileContainerOptions } from './file-container.ts';
import {
  generationOf,
  setDirectory,
  writerText,
  type FileSet,
  type Manifest,
  type SetName,
  type Writer,
} from './file-set.ts';
import { readDamage, type Damage } from './damage.ts';
import { dockerFailed } from './node-errors.ts';
import { hostPrefix, operationsFile, resolversFile, setRoots } from './publish-script.ts';
import type { Turns } from './turns.ts';

/**
 * Files on one node, managed without installing a tool there. A set is uploaded as a new generation and published by renaming a symbolic
 * link: readers see the old set or the new one, never a mix (C-02). Calls for one node run one after the other. All throw CkeError as
 * NodeDocker does; paths are those of the node.
 */
export interface NodeFiles {
  /** Creates the file container, or recreates it when its image has changed. Throws ImageMissing too. */
  prepare(): Promise<void>;
  /** Publishes a file set. Returns the name of its generation. Throws Fenced when a newer operation has published it. */
  installFileSet(set: FileSet): Promise<{ generation: string }>;
  /** Manifest of the published generation; undefined when there is none. */
  readManifest(set: SetName): Promise<Manifest | undefined>;
  /** Compares every published file with what was installed: content, mode, owner and link. Publishes nothing. */
  check(): Promise<Damage[]>;
  /** Damage that the last check found, without files that were installed again since. */
  damage(): Promise<Damage[]>;
  /** Path on the node of the file that lists its DNS servers. */
  resolvConf(): Promise<string>;
  /** Copies missing CNI programs from an image to the node; existing ones stay. Throws ImageMissing too. */
  installCniPrograms(image: string): Promise<void>;
  makeDirectories(directories: { path: string; mode: '0700' | '0755' }[]): Promise<void>;
  /** State of an etcd data directory: `intact` when it has a write-ahead log. */
  directoryState(path: string): Promise<'absent' | 'empty' | 'intact'>;
  /** Copies a file of any size from this machine to a path below one of our roots, with mode 0600. */
  placeFile(file: { from: string; bytes: number; to: string }): Promise<void>;
  /** Copies a file of any size to this machine. Only its owner can read the copy. */
  fetchFile(file: { from: string; to: string }): Promise<void>;
  stat(path: string): Promise<PathState>;
  readFile(path: string): Promise<Buffer | undefined>;
  /** Renames within one of our roots, and creates parents of `to`. Returns `absent` if there was nothing to rename. */
  renamePath(paths: { from: string; to: string }): Promise<'renamed' | 'already-renamed' | 'absent'>;
  /** Removes all our file sets from the node, with their public paths. Files of others, and of newer operations, stay. */
  removeFileSets(by: Writer): Promise<void>;
  /** Removes everything at a path below one of our roots. */
  removeTree(path: string): Promise<'removed' | 'absent'>;
}

/** Time limit for a database of several gigabytes over a slow line. */
const longestTransfer = 25 * 60_000;

export function createNodeFiles(engine: Engine, options: FileContainerOptions, turns: Turns): NodeFiles {
  const { inTurn } = turns;
  const stat = (path: string) => statArchive(engine, hostPrefix + path);
  const operate = async (verb: 'rename' | 'remove-tree' | 'withdraw-sets' | 'check', path = '', other = '') => {
    const line = [verb, hostPrefix + path, other].join('\t');
    const id = await ensureFileContainer(engine, options);
    await writeArchive(engine, [
      { type: 'directory', name: posix.dirname(operationsFile), mode: 0o755 },
      { type: 'file', name: operationsFile, mode: 0o600, bytes: Buffer.from(`${line}\n`) },
    ]);
    return runFileContainer(engine, id);
  };
  return {
    prepare: () => inTurn(async () => void (await ensureFileContainer(engine, options))),
    readManifest: (set) => readManifest(engine, set),
    check: () => inTurn(async () => ((await operate('check')) === 'damaged' ? readDamage(engine) : [])),
    damage: () => readDamage(engine),
    installCniPrograms: (image) => inTurn(() => installCniPrograms(engine, image)),
    async resolvConf() {
      await inTurn(() => operate('check'));
      const path = await readArchive(engine, resolversFile);
      return path?.toString().trim() ?? '/etc/resolv.conf';
    },
    installFileSet: (set) => install({ engine, options, turns }, set),
    makeDirectories: (directories) =>
      inTurn(async () => {
        await ensureFileContainer(engine, options);
        const entries = directories.map(({ path, mode }) => {
          return { type: 'directory' as const, name: hostPrefix + path, mode: Number.parseInt(mode, 8) };
        });
        await writeArchive(engine, entries);
      }),
    async directoryState(path) {
      if ((await stat(path)).state === 'absent') return 'absent';
      const log = `${hostPrefix}${path}/member/wal`;
      return (await directoryHas(engine, log, (entry) => entry.endsWith('.wal'))) ? 'intact' : 'empty';
    },
    placeFile: ({ from, bytes, to }) =>
      inTurn(async () => {
        demandOneRoot(options, [to]);
        await ensureFileContainer(engine, options);
        await writeLargeFile(engine, { from, bytes, to: hostPrefix + to, milliseconds: longestTransfer });
      }),
    fetchFile: ({ from, to }) => readLargeFile(engine, { from: hostPrefix + from, to, milliseconds: longestTransfer }),
    stat,
    readFile: (path) => readArchive(engine, hostPrefix + path),
    renamePath: ({ from, to }) =>
      inTurn(async () => {
        demandOneRoot(options, [from, to]);
        await ensureFileContainer(engine, options);
        const [source, destination] = [await stat(from), await stat(to)];
        if (source.state === 'absent') return destination.state === 'absent' ? 'absent' : 'already-renamed';
        await operate('rename', from, hostPrefix + to);
        return 'renamed';
      }),
    removeFileSets: (by) =>
      inTurn(async () => {
        await ensureFileContainer(engine, options);
        for (const root of setRoots) await operate('withdraw-sets', root, writerText(by));
      }),
    removeTree: (path) =>
      inTurn(async () => {
        demandOneRoot(options, [path]);
        await ensureFileContainer(engine, options);
        if ((await stat(path)).state === 'absent') return 'absent';
        await operate('remove-tree', path);
        return 'removed';
      }),
  };
}

interface Installation {
  engine: Engine;
  options: FileContainerOptions;
  turns: Turns;
}

/** Uploads a generation, publishes it with all other pending ones, and checks that this generation is the published one. */
async function install({ engine, options, turns }: Installation, set: FileSet): Promise<{ generation: string }> {
  const { name, entries } = generationOf(set);
  const id = await turns.inTurn(async () => {
    const standing = await ensureFileContainer(engine, options);
    await writeArchive(engine, entries);
    return standing;
  });
  const publish = async () => void (await runFileContainer(engine, id));
  const run = await turns.shared(publish).catch((error: unknown) => ({ error }));
  const published = await statArchive(engine, `${setDirectory(set)}/..data`);
  if (published.state === 'link' && published.target.endsWith(name)) return { generation: name };
  await demandNotOutdated(engine, set);
  // Checked last: the failure may concern another set.
  if (run !== undefined) throw run.error;
  throw dockerFailed(
    engine.target,
    `publish the files of ${set.component}`,
    'another generation was published meanwhile',
  );
}

/** E-02 on the node: files that a newer operation has published stay. */
async function demandNotOutdated(engine: Engine, set: FileSet): Promise<void> {
  const text = (await readArchive(engine, `${setDirectory(set)}/..data/.epoch`))?.toString().trim() ?? '';
  const [cluster, epoch] = text.split(' ');
  if (cluster !== set.by.cluster || Number(epoch) <= set.by.epoch) return;
  throw new CkeError({
    code: 'Fenced',
    message: `the files of ${set.component} on ${engine.target.name} were installed by a newer operation: they are left alone`,
    node: engine.target.name,
    got: `epoch ${set.by.epoch}`,
    want: `epoch ${epoch}`,
    remedy: 'never',
  });
}

const manifestSchema = z.object({ digest: z.string(), certificates: z.array(issuedCertificateSchema) });

async function readManifest(engine: Engine, set: SetName): Promise<Manifest | undefined> {
  const bytes = await readArchive(engine, `${setDirectory(set)}/..data/manifest.json`);
  if (bytes === undefined) return undefined;
  try {
    return manifestSchema.parse(JSON.parse(bytes.toString()));
  } catch {
    return undefined;
  }
}

/** Only our own directories are renamed or removed, and never across file systems. */
function demandOneRoot({ directories }: FileContainerOptions, paths: string[]): void {
  const plain = paths.every((path) => posix.normalize(path) === path && /^[A-Za-z0-9._/-]+$/.test(path));
  const root = [...setRoots, ...directories].find((one) => paths.every((path) => path.startsWith(`${one}/`)));
  if (plain && root !== undefined) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${paths.join(' and ')}: not below one of the directories that are ours`,
    remedy: 'never',
  });
}
