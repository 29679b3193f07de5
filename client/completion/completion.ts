import type { Command } from 'commander';
import { stdout } from '../terminal/terminal.ts';
import { bashScript } from './bash.ts';
import { fishScript } from './fish.ts';
import type { Shell } from './shells.ts';
import { commandWords, flagValues, type CompletionTree } from './tree.ts';
import { zshScript } from './zsh.ts';

/** `cke-client completion SHELL`: prints a script that completes commands, flags, choices and files. */
export function printCompletion(shell: Shell, _: object, command: Command): void {
  const program = command.parent ?? command;
  stdout.write(completionScript(program, shell));
}

const scripts: Record<Shell, (tree: CompletionTree) => string> = { bash: bashScript, zsh: zshScript, fish: fishScript };

/**
 * The shell completion script for cke-client. The script contains all commands, flags and choices, so the shell does not have to run
 * cke-client to complete a word.
 */
export function completionScript(program: Command, shell: Shell): string {
  return scripts[shell]({ commands: commandWords(program), values: flagValues(program) });
}
