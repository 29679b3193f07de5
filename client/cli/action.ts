import process from 'node:process';
import type { Command } from 'commander';
import type { ExitCode } from './exit-codes.ts';
import type { Session } from '../session/session.ts';

/** A command's implementation. It gets the command-line arguments, then the options. It may return an exit code; the default is 0. */
type CommandHandler<Args extends unknown[]> = (...args: Args) => Promise<ExitCode | void> | ExitCode | void;

/** Creates a commander action that loads its implementation only when called, so that other commands and `--help` start faster. */
export function lazyAction<Args extends unknown[]>(load: () => Promise<CommandHandler<Args>>) {
  return async (...args: Args): Promise<void> => {
    const handler = await load();
    setExitCode(await handler(...args));
  };
}

/** Creates a commander action that needs the manager's servers. The implementation gets a session, which is closed afterwards. */
export function lazySessionAction<Args extends unknown[]>(
  load: () => Promise<CommandHandler<[session: Session, ...args: Args]>>,
) {
  return async function (this: Command, ...args: Args): Promise<void> {
    const [{ inSession }, handler] = await Promise.all([import('../session/session.ts'), load()]);
    setExitCode(await inSession(this.opts(), async (session) => handler(session, ...args)));
  };
}

function setExitCode(code: ExitCode | void): void {
  if (code !== undefined) process.exitCode = code;
}
