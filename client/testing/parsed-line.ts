import type { Command } from 'commander';
import { program } from '../program.ts';

export interface ParsedLine {
  /** The command's full name, e.g. `nodes prepare`. */
  command: string;
  args: unknown[];
  options: Record<string, unknown>;
}

/** Parses a command line without running the command. @throws CommanderError if cke-client does not accept the line */
export async function parsedLine(args: readonly string[]): Promise<ParsedLine> {
  let parsed: ParsedLine | undefined;
  const cke = program().configureOutput({ writeOut: () => undefined, writeErr: () => undefined });
  for (const command of allCommands(cke)) {
    command.copyInheritedSettings(cke);
    if (!hasOwnAction(command)) continue;
    command.action(() => {
      parsed = { command: fullCommandName(command), args: command.processedArgs, options: command.opts() };
    });
  }
  await cke.parseAsync(args, { from: 'user' });
  if (parsed === undefined) throw new Error(`${args.join(' ')} runs no command`);
  return parsed;
}

/** Returns all subcommands of `command` recursively, including command groups. */
export function allCommands(command: Command): Command[] {
  return command.commands.flatMap((sub) => [sub, ...allCommands(sub)]);
}

/** Command groups that also have an action of their own. All other groups only contain subcommands. */
const groupsWithAction = ['nodes', 'contexts', 'reboot'];

/** Whether a command has an action of its own. */
export const hasOwnAction = (command: Command): boolean =>
  command.commands.length === 0 || groupsWithAction.includes(command.name());

/** Returns a command's full name without `cke-client`, e.g. `nodes prepare`. */
export function fullCommandName(command: Command): string {
  const { parent } = command;
  return parent === null || parent.parent === null ? command.name() : `${fullCommandName(parent)} ${command.name()}`;
}
