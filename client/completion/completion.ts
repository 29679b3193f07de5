import type { Command } from 'commander';
import { completionScript } from './scripts.ts';
import type { Shell } from './shells.ts';
import { stdout } from '../terminal/terminal.ts';

/** `cke-client completion SHELL`: prints a script that completes commands, flags, choices and files. */
export function printCompletion(shell: Shell, _: object, command: Command): void {
  const program = command.parent ?? command;
  stdout.write(completionScript(program, shell));
}
