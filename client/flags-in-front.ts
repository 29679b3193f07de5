import { type Command, Option } from 'commander';
import { outputFormats } from './options.ts';

/** Adds the flags that may also come before the command. */
export function withFlagsInFront(program: Command): Command {
  return program
    .option('--config <file>', 'settings of the manager')
    .option('-c, --cluster <name>', 'which cluster')
    .addOption(new Option('-o, --output <format>', 'how to print').choices(outputFormats))
    .hook('preAction', (_, command) => passOn(command));
}

/** A flag after the command wins. Commands that need no manager accept these flags, too, because an alias may set them for all commands. */
function passOn(command: Command): void {
  for (let before = command.parent; before !== null; before = before.parent) {
    for (const { long, name } of given(before)) {
      const has = command.options.some((option) => option.attributeName() === name);
      if (!has && name !== 'config') command.error(`error: ${command.name()} has no option ${long}`);
      if (has && command.getOptionValueSource(name) !== 'cli')
        command.setOptionValueWithSource(name, before.getOptionValue(name), 'cli');
    }
  }
}

function given(command: Command): { long: string; name: string }[] {
  return command.options
    .map((option) => ({ long: option.long ?? option.flags, name: option.attributeName() }))
    .filter(({ name }) => command.getOptionValueSource(name) === 'cli');
}
