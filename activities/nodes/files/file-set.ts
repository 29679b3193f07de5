import { createHash, randomBytes } from 'node:crypto';
import { posix } from 'node:path';
import type { IssuedCertificate } from '../../../cluster/certificates/certificate.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { hostPrefix } from './publish-script.ts';
import type { TarEntry } from './tar.ts';

/** One file of a file set, with its content. Never log this object: some files are private keys. */
export interface FileToInstall {
  /** The path at which the component reads the file. It must be below the root directory of the set. */
  path: string;
  mode: '0600' | '0644';
  bytes: Buffer;
}

/** Stored with each upload of a file set. A retried installation reads it, and reuses the files if they are already published. */
export interface Manifest {
  digest: string;
  certificates: IssuedCertificate[];
}

/**
 * The files of one component, which are replaced together. Each upload of the set goes into a new directory, called a generation. To
 * publish a generation means to point the set's `..data` link at it.
 */
export interface FileSet {
  /** The component's name, which is also the name of the set. Two sets under the same root never share a file. */
  component: string;
  root: string;
  files: FileToInstall[];
  manifest: Manifest;
  /** The operation that writes the set. An operation never replaces files that a newer operation of the cluster has published (E-02). */
  by: Writer;
}

/** Identifies the operation that writes files. Newer operations of a cluster have higher epochs. */
export interface Writer {
  cluster: string;
  epoch: number;
}

export type SetName = Pick<FileSet, 'component' | 'root'>;

/** A generation to upload: its name, and the entries of the archive in order. */
export interface Generation {
  name: string;
  entries: TarEntry[];
}

/** Directory of a set, as seen by the file container. */
export function setDirectory({ root, component }: SetName): string {
  return `${hostPrefix}${root}/.sets/${component}`;
}

/**
 * Builds the archive for a new generation: the set's files, the manifest, and a marker file that requests publication. The marker comes
 * last, so that an interrupted upload publishes nothing. Throws CkeError InvalidRequest for a path outside the set's root.
 */
export function buildGeneration(set: FileSet): Generation {
  const { root, files, manifest, by } = set;
  const setDir = setDirectory(set);
  const name = `..gen-${manifest.digest.slice(0, 8)}-${randomBytes(4).toString('hex')}`;
  const generationFiles = files.map(({ path, bytes, mode }) => ({
    path: relativePath(root, path),
    bytes,
    mode: Number.parseInt(mode, 8),
  }));
  generationFiles.push({ path: 'manifest.json', bytes: Buffer.from(JSON.stringify(manifest)), mode: 0o600 });
  const links = files.map(({ path }) => `${relativePath(root, path)} ${linkTarget(set, path)}\n`).join('');
  generationFiles.push({ path: '.paths', bytes: Buffer.from(links), mode: 0o600 });
  const modes = files.map(({ path, mode }) => `${mode.slice(1)} 0:0 ${relativePath(root, path)}\n`).join('');
  generationFiles.push({ path: '.modes', bytes: Buffer.from(modes), mode: 0o600 });
  generationFiles.push({ path: '.epoch', bytes: Buffer.from(`${writerText(by)}\n`), mode: 0o600 });
  generationFiles.push({ path: '.sums', bytes: Buffer.from(generationFiles.map(sumLine).join('')), mode: 0o600 });
  const directories = new Set([`${hostPrefix}${root}/.sets`, setDir, `${setDir}/${name}`]);
  for (const { path } of generationFiles) {
    for (const parent of parentsOf(path)) directories.add(`${setDir}/${name}/${parent}`);
  }
  return {
    name,
    entries: [
      ...[...directories].map((path): TarEntry => ({ type: 'directory', name: path, mode: 0o755 })),
      ...generationFiles.map(({ path, bytes, mode }): TarEntry => ({
        type: 'file',
        name: `${setDir}/${name}/${path}`,
        bytes,
        mode,
      })),
      { type: 'file', name: `${setDir}/..pending`, bytes: Buffer.from(`${name}\n`), mode: 0o600 },
    ],
  };
}

/** Formats a writer for the publishing script: the cluster name, a space, and the epoch. */
export const writerText = ({ cluster, epoch }: Writer): string => `${cluster} ${epoch}`;

/**
 * The component reads a file through a symbolic link at `path`. Returns the target of that link. The target never changes, because it
 * goes through `..data`, which always points to the published generation.
 */
function linkTarget({ root, component }: SetName, path: string): string {
  return posix.relative(posix.dirname(path), `${root}/.sets/${component}/..data/${posix.relative(root, path)}`);
}

/**
 * Returns `path` relative to `root`, or throws if the path is not allowed. Spaces are forbidden, because the publishing script splits on
 * them. Top-level names that begin with a dot are reserved for our own metadata.
 */
function relativePath(root: string, path: string): string {
  const relative = posix.relative(root, path);
  const safePath = /^[A-Za-z0-9_][A-Za-z0-9._-]*(\/\.?[A-Za-z0-9_][A-Za-z0-9._-]*)*$/;
  if (safePath.test(relative) && posix.normalize(path) === path && relative !== 'manifest.json') return relative;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${path} is not an allowed path for a component's file in ${root}`,
    want: 'a path of letters, digits, dots, dashes and underscores below that directory',
    remedy: 'never',
  });
}

function sumLine({ path, bytes }: { path: string; bytes: Buffer }): string {
  return `${createHash('sha256').update(bytes).digest('hex')}  ${path}\n`;
}

function parentsOf(path: string): string[] {
  const parts = path.split('/').slice(0, -1);
  return parts.map((_, index) => parts.slice(0, index + 1).join('/'));
}
