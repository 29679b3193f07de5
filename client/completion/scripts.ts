import type { Command } from 'commander';
import { bashScript } from './bash.ts';
import { fishScript } from './fish.ts';
import type { Shell } from './shells.ts';
import { commandWords, type CompletionTree, flagValues } from './tree.ts';
import { zshScript } from './zsh.ts';

const scripts: Record<Shell, (tree: CompletionTree) => string> = { bash: bashScript, zsh: zshScript, fish: fishScript };

/**
 * The shell completion script for cke-client. The script contains all commands, flags and choices, so the shell does not have to run
 * cke-client to complete a word.
 */
export function completionScript(program: Command, shell: Shell): string {
  return scripts[shell]({ commands: commandWords(program), values: flagValues(program) });
}
