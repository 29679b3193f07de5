import process from 'node:process';
import type { Command } from 'commander';
import type { ExitCode } from '../exit-codes.ts';
import type { Session } from '../session.ts';

/** A command's implementation. It gets the command-line arguments, then the options. It may return an exit code; the default is 0. */
type Deed<Typed extends unknown[]> = (...typed: Typed) => Promise<ExitCode | void> | ExitCode | void;

/** The action of a command. Its module is loaded when the command is called, so that other commands and `--help` start faster. */
export function calls<Typed extends unknown[]>(load: () => Promise<Deed<Typed>>) {
  return async (...typed: Typed): Promise<void> => {
    const deed = await load();
    endWith(await deed(...typed));
  };
}

/** The action of a command that needs the manager's servers. It gets a session, which is closed afterwards. */
export function callsManager<Typed extends unknown[]>(load: () => Promise<Deed<[session: Session, ...typed: Typed]>>) {
  return async function (this: Command, ...typed: Typed): Promise<void> {
    const [{ inSession }, deed] = await Promise.all([import('../session.ts'), load()]);
    endWith(await inSession(this.opts(), async (session) => deed(session, ...typed)));
  };
}

function endWith(code: ExitCode | void): void {
  if (code !== undefined) process.exitCode = code;
}
