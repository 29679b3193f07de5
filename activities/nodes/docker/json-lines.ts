import { Readable } from 'node:stream';
import { parseJsonAnswer } from '../../answer.ts';
import { DeadlineExceeded } from '../deadlines.ts';

export interface JsonLinesOptions {
  /** Milliseconds of silence after which the stream counts as dead; no limit by default. */
  idleTimeoutMilliseconds?: number;
  onLine: (line: unknown) => void;
}

/** Reads a stream of one JSON value per line until it ends. Throws the stream's errors, and DeadlineExceeded on silence. */
export async function readJsonLines(
  stream: Readable,
  { idleTimeoutMilliseconds, onLine }: JsonLinesOptions,
): Promise<void> {
  let rest = '';
  const idleTimer =
    idleTimeoutMilliseconds === undefined
      ? undefined
      : setTimeout(() => stream.destroy(new DeadlineExceeded(idleTimeoutMilliseconds)), idleTimeoutMilliseconds);
  try {
    for await (const chunk of stream.setEncoding('utf8')) {
      idleTimer?.refresh();
      const lines = (rest + String(chunk)).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) if (line.trim() !== '') onLine(parseJsonAnswer(line));
    }
    if (rest.trim() !== '') onLine(parseJsonAnswer(rest));
  } finally {
    clearTimeout(idleTimer);
    stream.destroy();
  }
}

/** Narrows a dockerode response to `Readable`. dockerode's own type lacks `destroy`, which we need to free the SSH channel. */
export function asReadable(stream: NodeJS.ReadableStream): Readable {
  if (stream instanceof Readable) return stream;
  throw new TypeError('the response is not a stream');
}
