import process from 'node:process';
import { CommanderError } from 'commander';
import { exitCodes } from './cli/exit-codes.ts';
import { paintFor } from './terminal/paint.ts';
import { program } from './program.ts';
import { stderr } from './terminal/terminal.ts';

/** Runs the command that the arguments name, and sets the exit code of the process. A failure is printed, not thrown. */
export async function runCommand(args: readonly string[]): Promise<void> {
  try {
    await program().parseAsync(args, { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) {
      process.exitCode = error.exitCode === 0 ? exitCodes.ok : exitCodes.failed;
    } else {
      const { explainFailure } = await import('./cli/failure.ts');
      printError(explainFailure(error));
      process.exitCode = exitCodes.failed;
    }
  }
}

export function printError(text: string): void {
  stderr.write(`${paintFor(stderr).red('error')}: ${text}\n`);
}
