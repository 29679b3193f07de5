import { type Command, Option } from 'commander';
import { outputFormats } from './options.ts';

/** Adds the flags that may also come before the subcommand, as in `cke-client -c prod status`. */
export function withGlobalFlags(program: Command): Command {
  return program
    .option('--config <file>', 'settings of the manager')
    .option('-c, --cluster <name>', 'name of the cluster')
    .addOption(new Option('-o, --output <format>', 'output format').choices(outputFormats))
    .hook('preAction', (_, command) => inheritFlags(command));
}

/**
 * Passes flags given before the subcommand on to the subcommand. If a flag is given both before and after it, the later value wins. Every
 * subcommand accepts `--config`, even if it needs no settings, because a shell alias may add this flag to all commands.
 */
function inheritFlags(command: Command): void {
  for (let ancestor = command.parent; ancestor !== null; ancestor = ancestor.parent) {
    for (const { long, name } of flagsSetOnCommandLine(ancestor)) {
      const hasOption = command.options.some((option) => option.attributeName() === name);
      if (!hasOption && name !== 'config') command.error(`error: ${command.name()} has no option ${long}`);
      if (hasOption && command.getOptionValueSource(name) !== 'cli')
        command.setOptionValueWithSource(name, ancestor.getOptionValue(name), 'cli');
    }
  }
}

function flagsSetOnCommandLine(command: Command): { long: string; name: string }[] {
  return command.options
    .map((option) => ({ long: option.long ?? option.flags, name: option.attributeName() }))
    .filter(({ name }) => command.getOptionValueSource(name) === 'cli');
}
