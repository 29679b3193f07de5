import type { Command, Option } from 'commander';

export interface CompletionWord {
  word: string;
  description: string;
}

/** What may be typed after one command. */
export interface CommandWords {
  /** The command's words, such as `nodes prepare`; empty for cke-client itself. */
  path: string;
  /** The command's subcommands, or the allowed values of its argument. */
  words: CompletionWord[];
  flags: CompletionWord[];
  /** `file` if the command takes a file name as a positional argument. */
  argument: 'file' | 'other';
}

/** The values that a flag accepts: a file name, any other text, or one of a list. They are the same in every command. */
export interface FlagValue {
  flag: string;
  value: 'file' | 'other' | readonly string[];
}

/** Everything that a completion script needs to know. */
export interface CompletionTree {
  commands: CommandWords[];
  values: FlagValue[];
}

/** Placeholders in the help that stand for a path on this machine. */
const filePlaceholders = ['file', 'source', 'plan'];

/** Lists the completions for a command and, recursively, for its subcommands. Offers only words and flags that the help shows. */
export function commandWords(command: Command, path = ''): CommandWords[] {
  const help = command.createHelp();
  const subs = help.visibleCommands(command);
  const choices = command.registeredArguments.flatMap(({ argChoices = [] }) => argChoices);
  const words = [
    ...subs.map((sub) => ({ word: sub.name(), description: sub.summary() || sub.description() })),
    ...choices.map((word) => ({ word, description: '' })),
  ];
  const flags = help
    .visibleOptions(command)
    .flatMap((option) => flagsOf(option).map((word) => ({ word, description: option.description })));
  const argument = command.registeredArguments.some((one) => filePlaceholders.includes(one.name())) ? 'file' : 'other';
  const descendants = command.commands.flatMap((sub) => commandWords(sub, `${path} ${sub.name()}`.trim()));
  return [{ path, words, flags, argument }, ...descendants];
}

/** Lists the flags that take a value, without duplicates. */
export function flagValues(command: Command): FlagValue[] {
  const own = command.options
    .filter((option) => option.required || option.optional)
    .flatMap((option) => flagsOf(option).map((flag) => ({ flag, value: valueOf(option) })));
  const all = [...own, ...command.commands.flatMap(flagValues)];
  return [...new Map(all.map((one) => [one.flag, one])).values()];
}

const flagsOf = ({ short, long }: Option): string[] => [short, long].filter((flag) => flag !== undefined);

function valueOf({ argChoices, flags }: Option): FlagValue['value'] {
  if (argChoices !== undefined) return argChoices;
  const placeholder = /<([\w-]+)/u.exec(flags)?.[1] ?? '';
  return filePlaceholders.includes(placeholder) ? 'file' : 'other';
}

/** Adds a leading space to a command's path: ` nodes prepare`. The completion scripts build paths in this form, word by word. */
export const withLeadingSpace = (path: string): string => (path === '' ? '' : ` ${path}`);

export const subcommandPaths = (commands: CommandWords[]): string[] =>
  commands.filter(({ path }) => path !== '').map(({ path }) => withLeadingSpace(path));

/** Quotes a text for bash and zsh. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
