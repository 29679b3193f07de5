import { createReadStream, createWriteStream } from 'node:fs';
import { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import type Docker from 'dockerode';
import { extract, pack, type Extract } from 'tar-stream';
import { z } from 'zod';
import { parseJsonAnswer, readAnswer } from '../../answer.ts';
import { dockerRefused, type Engine } from '../docker/engine.ts';
import { asReadable } from '../docker/json-lines.ts';
import { fileContainerName } from '../docker/container-names.ts';
import { packTar, type TarEntry } from './tar.ts';

/** Size limit, in bytes, for a file that is read into memory. Such files are small, e.g. our own manifests. */
const maxFileBytes = 4 * 1024 * 1024;

/** What exists at a path. If the last path element is a symbolic link, the link is not followed. */
export type PathState =
  | { state: 'absent' }
  | { state: 'file'; bytes: number; mode: number; modifiedAt: string }
  | { state: 'directory'; mode: number }
  | { state: 'link'; target: string }
  | { state: 'other' };

/**
 * Writes files to the node, owned by root. All functions here reach the node's disk through the mounts of the file container, a helper
 * container that exists for this purpose (see `file-container.ts`).
 */
export async function writeArchive(engine: Engine, entries: TarEntry[]): Promise<void> {
  const archive = await packTar(entries);
  await engine.call({
    doing: 'write files',
    use: (docker, abortSignal) => fileContainer(docker).putArchive(archive, { path: '/', abortSignal }),
  });
}

export interface LargeFile {
  /** Source path on this machine. */
  from: string;
  bytes: number;
  /** Destination path on the node, below a mount of the file container. */
  to: string;
  /** Time limit for the transfer. */
  milliseconds: number;
}

/** Streams a file to the node. The copy is owned by root and has mode 0600. */
export async function writeLargeFile(engine: Engine, { from, bytes, to, milliseconds }: LargeFile): Promise<void> {
  await engine.call({
    doing: `write ${to}`,
    milliseconds,
    use: async (docker, abortSignal) => {
      const archive = pack();
      const entry = archive.entry({ name: to.replace(/^\/+/, ''), size: bytes, mode: 0o600, uid: 0, gid: 0 });
      const packing = pipeline(createReadStream(from), entry, { signal: abortSignal }).then(() => archive.finalize());
      await Promise.all([
        packing,
        fileContainer(docker).putArchive(Readable.from(archive), { path: '/', abortSignal }),
      ]);
    },
  });
}

export interface Download {
  /** Source path on the node, below a mount of the file container. */
  from: string;
  /** Destination path on this machine. Only the file's owner may read the copy. */
  to: string;
  /** Time limit for the transfer. */
  milliseconds: number;
}

/** Copies a file of any size from the node. */
export async function readLargeFile(engine: Engine, { from, to, milliseconds }: Download): Promise<void> {
  await engine.call({
    doing: `read ${from}`,
    milliseconds,
    use: async (docker, signal) => {
      const stream = asReadable(await fileContainer(docker).getArchive({ path: from, abortSignal: signal }));
      try {
        for await (const entry of entriesOf(stream))
          await pipeline(entry, createWriteStream(to, { mode: 0o600 }), { signal });
      } finally {
        stream.destroy();
      }
    },
  });
}

/** Reads a file from the node. Returns undefined if the file or the file container does not exist. */
export async function readArchive(engine: Engine, path: string): Promise<Buffer | undefined> {
  return withArchive(engine, path, async (stream) => {
    const reader = entriesOf(stream);
    for await (const entry of reader) {
      if (entry.header.type !== 'file') entry.resume();
      else if ((entry.header.size ?? 0) <= maxFileBytes) return buffer(entry);
      else throw new Error(`${path} is larger than ${maxFileBytes} bytes`);
    }
    return undefined;
  });
}

/** The relative path of the first entry in a directory that `matches` accepts. Stops the transfer at that entry. */
export function findEntry(
  engine: Engine,
  path: string,
  matches: (entry: string) => boolean,
): Promise<string | undefined> {
  return withArchive(engine, path, async (stream) => {
    for await (const entry of entriesOf(stream)) {
      if (matches(entry.header.name)) return entry.header.name;
      entry.resume();
    }
    return undefined;
  });
}

/** The entries of a tar stream. Forwards the stream's errors, because `pipe` does not, and a reader would otherwise wait forever. */
function entriesOf(stream: Readable): Extract {
  const entries = extract();
  return stream.on('error', (error) => entries.destroy(error)).pipe(entries);
}

async function withArchive<T>(
  engine: Engine,
  path: string,
  read: (stream: Readable) => Promise<T>,
): Promise<T | undefined> {
  const doing = `read ${path}`;
  const answer = await engine.attempt({
    doing,
    repeat: 'when the channel broke',
    use: async (docker, abortSignal) => {
      const stream = asReadable(await fileContainer(docker).getArchive({ path, abortSignal }));
      try {
        return await read(stream);
      } finally {
        stream.destroy();
      }
    },
  });
  if (answer.state === 'answered') return answer.value;
  if (answer.refusal.status === 404) return undefined;
  throw dockerRefused(engine.target, doing, answer.refusal);
}

/** Stats a path on the node. Throws if the file container is gone, because the state of the path is then unknown. */
export async function statArchive(engine: Engine, path: string): Promise<PathState> {
  const doing = `look at ${path}`;
  const answer = await engine.attempt({
    doing,
    repeat: 'when the channel broke',
    use: async (docker, abortSignal) => {
      const response: unknown = await fileContainer(docker).infoArchive({ path, abortSignal });
      if (!(response instanceof IncomingMessage)) throw new Error('Docker sent no answer');
      response.resume();
      return readStat(String(response.headers['x-docker-container-path-stat']));
    },
  });
  if (answer.state === 'answered') return answer.value;
  // The answer to a HEAD request does not say whether the container or the path is missing.
  if (answer.refusal.status === 404 && (await fileContainerExists(engine))) return { state: 'absent' };
  throw dockerRefused(engine.target, doing, answer.refusal);
}

const statSchema = z.object({ mode: z.number(), size: z.number(), mtime: z.string(), linkTarget: z.string() });

/** Parses Docker's stat header. The header is base64-encoded JSON, and its `mode` uses the bits of Go's `os.FileMode`. */
export function readStat(header: string): PathState {
  const { mode, size, mtime, linkTarget } = readAnswer(
    statSchema,
    parseJsonAnswer(Buffer.from(header, 'base64').toString('utf8')),
  );
  const hasBit = (bit: number) => Math.floor(mode / 2 ** bit) % 2 === 1;
  const permissions = mode % 0o1000;
  if (hasBit(31)) return { state: 'directory', mode: permissions };
  if (hasBit(27)) return { state: 'link', target: linkTarget };
  // Device, named pipe, socket, character device, irregular file.
  const special = [26, 25, 24, 21, 19].some(hasBit);
  return special ? { state: 'other' } : { state: 'file', bytes: size, mode: permissions, modifiedAt: mtime };
}

async function fileContainerExists(engine: Engine): Promise<boolean> {
  const answer = await engine.attempt({
    doing: 'look for the file container',
    repeat: 'when the channel broke',
    use: (docker, abortSignal) => fileContainer(docker).inspect({ abortSignal }),
  });
  return answer.state === 'answered';
}

function fileContainer(docker: Docker): Docker.Container {
  return docker.getContainer(fileContainerName);
}
