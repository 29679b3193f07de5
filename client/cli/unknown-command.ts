import type { Command } from 'commander';
import { closestName } from '../../cluster/declaration/problems/suggestion.ts';

/**
 * Makes a command group report a mistyped subcommand by name. This is needed for groups that have an action of their own, such as `nodes`,
 * because commander would only report "too many arguments".
 */
export function withUnknownSubcommandError(group: Command): Command {
  return group.allowExcessArguments().hook('preAction', (_, called) => {
    const [name] = called.args;
    if (called === group && name !== undefined) refuseCommand(group, name);
  });
}

/** Makes `help` refuse unknown commands instead of printing the whole help. */
export function withUnknownHelpTopicError(program: Command): Command {
  return program.addHelpText('before', ({ error }) => {
    const [first, name] = program.args;
    if (error && first === 'help' && name !== undefined) refuseCommand(program, name);
    return '';
  });
}

/** @throws CommanderError always */
function refuseCommand(group: Command, name: string): never {
  const known = group.createHelp().visibleCommands(group);
  const suggestion = closestName(
    name,
    known.map((command) => command.name()),
  );
  const hint = suggestion === undefined ? '' : `\n(Did you mean ${suggestion}?)`;
  return group.error(`error: unknown command '${name}'${hint}`, { code: 'commander.unknownCommand' });
}
