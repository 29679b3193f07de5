import process, { stdin } from 'node:process';
import { createInterface } from 'node:readline/promises';
import { colouredText } from './paint.ts';

/** The target of an output: standard output, standard error, or a stream in a test. */
export interface Stream {
  write(text: string): unknown;
  isTTY?: boolean | undefined;
  columns?: number | undefined;
}

/** A human-readable output. Escapes all control characters except our colours, so that untrusted text can't control the terminal. */
export interface Output {
  readonly isTTY: boolean;
  /** The width of the terminal, or undefined if the output is not a terminal. */
  readonly columns: number | undefined;
  write(text: string): void;
  /** Replaces the current line with `text`, truncated to the terminal's width. Call this only if `isTTY` is true. */
  replaceLine(text: string): void;
  /** On a terminal, clears the screen before writing. Otherwise an empty line separates the text from the earlier output. */
  replaceScreen(text: string): void;
}

export function outputTo(stream: Stream): Output {
  return {
    isTTY: stream.isTTY === true,
    get columns() {
      return stream.columns;
    },
    write(text) {
      stream.write(colouredText(text));
    },
    replaceLine(text) {
      const maxColumns = Math.max(20, (stream.columns ?? 80) - 1);
      stream.write(`\r\u001b[2K${colouredText(text.replaceAll('\n', ' ')).slice(0, maxColumns)}`);
    },
    replaceScreen(text) {
      stream.write(stream.isTTY === true ? `\u001b[H\u001b[2J${colouredText(text)}` : `${colouredText(text)}\n`);
    },
  };
}

/** The output for a command's result. */
export const stdout = outputTo(process.stdout);

/** The output for warnings, errors and progress. */
export const stderr = outputTo(process.stderr);

/** Whether standard input is a terminal, so that the user can be prompted. */
export const canAsk = (): boolean => stdin.isTTY;

/** Prompts the user and returns the trimmed answer, or undefined if standard input is not a terminal. Ctrl-D gives an empty answer. */
export async function askPerson(question: string): Promise<string | undefined> {
  if (!canAsk()) return undefined;
  const terminal = createInterface({ input: stdin, output: process.stderr });
  // During a prompt, Ctrl-C arrives as a key press, so we raise the signal ourselves.
  terminal.once('SIGINT', () => {
    stderr.write('\n');
    process.kill(process.pid, 'SIGINT');
  });
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('\n')));
  const answer = await Promise.race([closed, terminal.question(colouredText(question)).catch(() => closed)]);
  if (answer === '\n') stderr.write(answer);
  terminal.close();
  return answer.trim();
}
