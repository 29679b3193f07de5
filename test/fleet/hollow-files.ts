import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { damageFile, hostPrefix, operationsFile, resolversFile } from '../../activities/nodes/files/publish-script.ts';
import { packTar } from '../../activities/nodes/files/tar.ts';

/** The files of one hollow (simulated) node, as seen through `cke-files`, the helper container that installs files. */
export interface HollowFiles {
  write: (archive: Readable) => Promise<void>;
  /**
   * Like the script in `cke-files`: runs the queued file operations, then switches each pending file set (files that are replaced together)
   * to its new generation (version).
   */
  publish: () => void;
  /** The value of Docker's path-stat header for a path, or undefined if the path does not exist. */
  stat: (path: string) => string | undefined;
  /** Returns a tar archive of a file, or of the names in a directory. */
  read: (path: string) => Promise<Buffer | undefined>;
  /** Returns the content of a published file, given its path on the node. */
  published: (path: string) => string;
}

/** Bits of Go's file modes. */
const [directoryMode, linkMode] = [2 ** 31, 2 ** 27];

/** The CNI programs exist on every node. */
const cniDirectory = `${hostPrefix}/opt/cni/bin`;

/** Keeps files in memory. If `diskDirectory` is given, published files are also written there, for real programs to read. */
export function createHollowFiles(diskDirectory?: string): HollowFiles {
  const files = new Map<string, Buffer>();
  const directories = new Set<string>();
  /** The current generation of each file set, keyed by the set's directory. */
  const currentGenerations = new Map<string, string>();

  const resolve = (path: string): string => {
    const [, set = '', rest = ''] = /^(.*)\/\.\.data\/(.*)$/.exec(path) ?? [];
    return set === '' ? path : `${set}/${currentGenerations.get(set)}/${rest}`;
  };
  const removeBelow = (directory: string, keptPrefix = '\0'): void => {
    for (const path of files.keys())
      if (path.startsWith(`${directory}/`) && !path.startsWith(keptPrefix)) files.delete(path);
  };
  const pathOnDisk = (path: string): string => `${diskDirectory}${path.slice(hostPrefix.length)}`;

  const applyOperation = (line: string): void => {
    const [verb = '', path = ''] = line.split('\t');
    if (verb !== 'withdraw-sets' && verb !== 'remove-tree') return;
    removeBelow(path);
    for (const set of currentGenerations.keys()) if (set.startsWith(`${path}/`)) currentGenerations.delete(set);
  };
  const switchSet = (set: string, generation: string): void => {
    currentGenerations.set(set, generation);
    removeBelow(set, `${set}/${generation}/`);
    if (diskDirectory === undefined) return;
    const root = set.slice(0, set.indexOf('/.sets/'));
    for (const [path, bytes] of files) {
      if (!path.startsWith(`${set}/${generation}/`)) continue;
      const target = pathOnDisk(`${root}/${path.slice(`${set}/${generation}/`.length)}`);
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(`${target}.next`, bytes);
      renameSync(`${target}.next`, target);
    }
  };

  return {
    async write(archive) {
      for await (const entry of archive.pipe(extract())) {
        const path = `/${entry.header.name.replace(/\/$/, '')}`;
        if (entry.header.type === 'directory') directories.add(path);
        else files.set(path, await buffer(entry));
        if (diskDirectory !== undefined && entry.header.type === 'directory' && path.startsWith(`${hostPrefix}/var/`))
          mkdirSync(pathOnDisk(path), { recursive: true, mode: 0o700 });
        entry.resume();
      }
    },
    publish() {
      const operations = files.get(operationsFile)?.toString() ?? '';
      files.delete(operationsFile);
      for (const line of operations.split('\n')) applyOperation(line);
      files.set(resolversFile, Buffer.from('/etc/resolv.conf\n'));
      files.set(damageFile, Buffer.alloc(0));
      for (const [path, bytes] of files)
        if (path.endsWith('/..pending')) switchSet(dirname(path), bytes.toString().trim());
    },
    stat(path) {
      const encodeStat = (mode: number, size = 0, linkTarget = '') =>
        Buffer.from(JSON.stringify({ mode, size, mtime: '2026-01-01T00:00:00Z', linkTarget })).toString('base64');
      const generation = path.endsWith('/..data') ? currentGenerations.get(dirname(path)) : undefined;
      if (generation !== undefined) return encodeStat(linkMode, 0, generation);
      const file = files.get(resolve(path));
      if (file !== undefined) return encodeStat(0o600, file.length);
      return directories.has(path) || path.startsWith(cniDirectory) ? encodeStat(directoryMode + 0o755) : undefined;
    },
    async read(path) {
      const bytes = files.get(resolve(path));
      if (bytes !== undefined) return packTar([{ type: 'file', name: path, mode: 0o600, bytes }]);
      if (diskDirectory === undefined || !path.startsWith(`${hostPrefix}/var/`) || !existsSync(pathOnDisk(path)))
        return undefined;
      const names = readdirSync(pathOnDisk(path));
      return packTar(names.map((name) => ({ type: 'file', name, mode: 0o600, bytes: Buffer.alloc(0) })));
    },
    published(path) {
      for (const [set, generation] of currentGenerations) {
        const root = set.slice(hostPrefix.length, set.indexOf('/.sets/'));
        const found = path.startsWith(`${root}/`)
          ? files.get(`${set}/${generation}/${path.slice(root.length + 1)}`)
          : undefined;
        if (found !== undefined) return found.toString();
      }
      throw new Error(`${path} is not published`);
    },
  };
}
