import process from 'node:process';
import type { Command } from 'commander';
import type { ExitCode } from '../exit-codes.ts';
import type { Session } from '../session.ts';

/** A command's implementation. It gets the command-line arguments, then the options. It may return an exit code; the default is 0. */
type CommandHandler<Typed extends unknown[]> = (...args: Typed) => Promise<ExitCode | void> | ExitCode | void;

/** Creates a commander action that loads its implementation only when called, so that other commands and `--help` start faster. */
export function lazyAction<Typed extends unknown[]>(load: () => Promise<CommandHandler<Typed>>) {
  return async (...args: Typed): Promise<void> => {
    const handler = await load();
    setExitCode(await handler(...args));
  };
}

/** Creates a commander action that needs the manager's servers. The implementation gets a session, which is closed afterwards. */
export function lazySessionAction<Typed extends unknown[]>(
  load: () => Promise<CommandHandler<[session: Session, ...typed: Typed]>>,
) {
  return async function (this: Command, ...args: Typed): Promise<void> {
    const [{ inSession }, handler] = await Promise.all([import('../session.ts'), load()]);
    setExitCode(await inSession(this.opts(), async (session) => handler(session, ...args)));
  };
}

function setExitCode(code: ExitCode | void): void {
  if (code !== undefined) process.exitCode = code;
}
