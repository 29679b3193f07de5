import { posix } from 'node:path';
import { z } from 'zod';
import { issuedCertificateSchema } from '../../certificates/certificate-schemas.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { RuntimeFacts } from '../../../cluster/nodes/needs/facts.ts';
import {
  findEntry,
  readArchive,
  readLargeFile,
  statArchive,
  writeArchive,
  writeLargeFile,
  type PathState,
} from './archive.ts';
import { installCniPrograms } from './cni-programs.ts';
import type { Engine } from '../docker/engine.ts';
import { ensureFileContainer, runFileContainer, type FileContainerOptions } from './file-container.ts';
import {
  buildGeneration,
  setDirectory,
  writerText,
  type FileSet,
  type Manifest,
  type SetName,
  type Writer,
} from './file-set.ts';
import { readDamage, type Damage } from './damage.ts';
import { dockerFailed } from '../node-errors.ts';
import { readRuntimeFacts } from '../needs/preflight.ts';
import { hostPrefix, operationsFile, resolversFile, fileSetRoots } from './publish-script.ts';
import type { CallQueue } from '../call-queue.ts';

/**
 * Manages files on one node, without installing any tool there. A helper container, the file container, mounts our top-level directories
 * (the roots), and all access goes through these mounts.
 *
 * A file set holds the files of one component. Each version of a set is uploaded into a new directory, called a generation. Renaming a
 * symbolic link then publishes the generation, so readers see either the old files or the new files, never a mix (C-02).
 *
 * Calls that change a node run one at a time. All paths are paths on the node. Every method can throw the CkeErrors listed at NodeDocker.
 */
export interface NodeFiles {
  /** Creates the file container, or recreates it if its image has changed. Can also throw ImageMissing. */
  prepare(): Promise<void>;
  /** Publishes a file set and returns the name of the new generation. Throws Fenced if a newer operation has already published the set. */
  installFileSet(set: FileSet): Promise<{ generation: string }>;
  /** Returns the manifest of the published generation, or undefined if there is none. */
  readManifest(set: SetName): Promise<Manifest | undefined>;
  /** Checks that every published file still has the content, mode, owner and link that it was installed with. Publishes nothing. */
  check(): Promise<Damage[]>;
  /** Returns the damaged files that the last check found, except files that have been reinstalled since. */
  damage(): Promise<Damage[]>;
  /** Returns the path of the resolv.conf file that lists the node's DNS servers. */
  resolvConf(): Promise<string>;
  /** Reads containerd's configuration, which lies outside our roots. */
  runtime(): Promise<RuntimeFacts>;
  /** Copies missing CNI programs from an image to the node, and keeps existing programs. Can also throw ImageMissing. */
  installCniPrograms(image: string): Promise<void>;
  makeDirectories(directories: { path: string; mode: '0700' | '0755' }[]): Promise<void>;
  /** State of an etcd data directory: `intact` when it has a write-ahead log. */
  directoryState(path: string): Promise<'absent' | 'empty' | 'intact'>;
  /** The name of the first data directory `m-…` in `root` that holds an etcd member's data. The trash is not searched. */
  findMemberDirectory(root: string): Promise<string | undefined>;
  /** Copies a file of any size from this machine to a path below one of our roots, with mode 0600. */
  uploadFile(file: { from: string; bytes: number; to: string }): Promise<void>;
  /** Copies a file of any size to this machine. Only its owner can read the copy. */
  downloadFile(file: { from: string; to: string }): Promise<void>;
  stat(path: string): Promise<PathState>;
  readFile(path: string): Promise<Buffer | undefined>;
  /** Renames a path within one of our roots, and creates the parent directories of `to`. Returns `absent` if neither path exists. */
  renamePath(paths: { from: string; to: string }): Promise<'renamed' | 'already-renamed' | 'absent'>;
  /**
   * Removes all our file sets from the node, including their symbolic links. Files that we did not install are kept. A file set is also
   * kept if an operation newer than `by` has published it.
   */
  removeFileSets(by: Writer): Promise<void>;
  /** Removes everything at a path below one of our roots. */
  removeTree(path: string): Promise<'removed' | 'absent'>;
}

/** Time limit for one file transfer, in milliseconds. It allows for a database of several gigabytes on a slow network. */
const transferMilliseconds = 25 * 60_000;

/** The name of the data directory, if an archive entry is inside the `member` folder of one. */
const memberDirectoryOf = (entry: string): string | undefined => /^[^/]+\/(m-[\w.]+)\/member\//u.exec(entry)?.[1];

export function createNodeFiles(engine: Engine, options: FileContainerOptions, queue: CallQueue): NodeFiles {
  const { enqueue } = queue;
  const stat = (path: string) => statArchive(engine, hostPrefix + path);
  const runFileOperation = async (
    verb: 'rename' | 'remove-tree' | 'withdraw-sets' | 'check',
    path = '',
    argument = '',
  ) => {
    const line = [verb, hostPrefix + path, argument].join('\t');
    const id = await ensureFileContainer(engine, options);
    await writeArchive(engine, [
      { type: 'directory', name: posix.dirname(operationsFile), mode: 0o755 },
      { type: 'file', name: operationsFile, mode: 0o600, bytes: Buffer.from(`${line}\n`) },
    ]);
    return runFileContainer(engine, id);
  };
  return {
    prepare: () => enqueue(async () => void (await ensureFileContainer(engine, options))),
    readManifest: (set) => readManifest(engine, set),
    check: () => enqueue(async () => ((await runFileOperation('check')) === 'damaged' ? readDamage(engine) : [])),
    damage: () => readDamage(engine),
    installCniPrograms: (image) => enqueue(() => installCniPrograms(engine, image)),
    async resolvConf() {
      await enqueue(() => runFileOperation('check'));
      const path = await readArchive(engine, resolversFile);
      return path?.toString().trim() ?? '/etc/resolv.conf';
    },
    runtime: () => enqueue(() => readRuntimeFacts(engine, options.image)),
    installFileSet: (set) => install({ engine, options, queue }, set),
    makeDirectories: (directories) =>
      enqueue(async () => {
        await ensureFileContainer(engine, options);
        const entries = directories.map(({ path, mode }) => {
          return { type: 'directory' as const, name: hostPrefix + path, mode: Number.parseInt(mode, 8) };
        });
        await writeArchive(engine, entries);
      }),
    async directoryState(path) {
      if ((await stat(path)).state === 'absent') return 'absent';
      const walDirectory = `${hostPrefix}${path}/member/wal`;
      const wal = await findEntry(engine, walDirectory, (entry) => entry.endsWith('.wal'));
      return wal === undefined ? 'empty' : 'intact';
    },
    async findMemberDirectory(root) {
      // Docker sends the entries in alphabetical order. Stop after the data directories, because the trash may hold gigabytes.
      const isLastToRead = (entry: string) =>
        memberDirectoryOf(entry) !== undefined || (entry.split('/')[1] ?? '') > 'n';
      return memberDirectoryOf((await findEntry(engine, hostPrefix + root, isLastToRead)) ?? '');
    },
    uploadFile: ({ from, bytes, to }) =>
      enqueue(async () => {
        requireOneRoot(options, [to]);
        await ensureFileContainer(engine, options);
        await writeLargeFile(engine, { from, bytes, to: hostPrefix + to, milliseconds: transferMilliseconds });
      }),
    downloadFile: ({ from, to }) =>
      readLargeFile(engine, { from: hostPrefix + from, to, milliseconds: transferMilliseconds }),
    stat,
    readFile: (path) => readArchive(engine, hostPrefix + path),
    renamePath: ({ from, to }) =>
      enqueue(async () => {
        requireOneRoot(options, [from, to]);
        await ensureFileContainer(engine, options);
        const [source, destination] = [await stat(from), await stat(to)];
        if (source.state === 'absent') return destination.state === 'absent' ? 'absent' : 'already-renamed';
        await runFileOperation('rename', from, hostPrefix + to);
        return 'renamed';
      }),
    removeFileSets: (by) =>
      enqueue(async () => {
        await ensureFileContainer(engine, options);
        for (const root of fileSetRoots) await runFileOperation('withdraw-sets', root, writerText(by));
      }),
    removeTree: (path) =>
      enqueue(async () => {
        requireOneRoot(options, [path]);
        await ensureFileContainer(engine, options);
        if ((await stat(path)).state === 'absent') return 'absent';
        await runFileOperation('remove-tree', path);
        return 'removed';
      }),
  };
}

interface InstallContext {
  engine: Engine;
  options: FileContainerOptions;
  /** Serialises the calls that access the node's files. */
  queue: CallQueue;
}

/** Uploads a generation and publishes it, together with any other pending generations. Then verifies that this generation is live. */
async function install({ engine, options, queue }: InstallContext, set: FileSet): Promise<{ generation: string }> {
  const { name, entries } = buildGeneration(set);
  const id = await queue.enqueue(async () => {
    const containerId = await ensureFileContainer(engine, options);
    await writeArchive(engine, entries);
    return containerId;
  });
  const publish = async () => void (await runFileContainer(engine, id));
  const scriptFailure = await queue.enqueueShared(publish).catch((error: unknown) => ({ error }));
  const published = await statArchive(engine, `${setDirectory(set)}/..data`);
  if (published.state === 'link' && published.target.endsWith(name)) return { generation: name };
  await requireNotOutdated(engine, set);
  // One run of the file container publishes several sets, and may fail on another set. Its error counts only if this set is unpublished.
  if (scriptFailure !== undefined) throw scriptFailure.error;
  throw dockerFailed(
    engine.target,
    `publish the files of ${set.component}`,
    'another version of these files was published at the same time',
  );
}

/** Throws Fenced if a newer operation has published this set. The files of a newer operation are never replaced (E-02). */
async function requireNotOutdated(engine: Engine, set: FileSet): Promise<void> {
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

/** Throws unless all paths are below the same root. We change only our own directories, and never rename across file systems. */
function requireOneRoot({ directories }: FileContainerOptions, paths: string[]): void {
  const areSafe = paths.every((path) => posix.normalize(path) === path && /^[A-Za-z0-9._/-]+$/.test(path));
  const root = [...fileSetRoots, ...directories].find((one) => paths.every((path) => path.startsWith(`${one}/`)));
  if (areSafe && root !== undefined) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${paths.join(' and ')}: not below one of the directories that cke manages`,
    remedy: 'never',
  });
}
