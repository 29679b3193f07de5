import process, { argv } from 'node:process';
import { CommanderError } from 'commander';
import { fileTrouble } from '../cluster/file-trouble.ts';
import { exitCodes } from './exit-codes.ts';
import { endOnSignals } from './interrupt.ts';
import { paintFor } from './paint.ts';
import { program } from './program.ts';
import { stderr } from './terminal.ts';

/** Hides the deprecation warnings of libraries, which are not meant for operators. */
process.noDeprecation = true;

endOnSignals();

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(exitCodes.ok);
  complain(`the output cannot be written: ${fileTrouble(error, 'written')}`);
  process.exit(exitCodes.failed);
});

function complain(text: string): void {
  stderr.write(`${paintFor(stderr).red('error')}: ${text}\n`);
}

try {
  await program().parseAsync(argv);
} catch (error) {
  if (error instanceof CommanderError) {
    process.exitCode = error.exitCode === 0 ? exitCodes.ok : exitCodes.failed;
  } else {
    const { explainFailure } = await import('./failure.ts');
    complain(explainFailure(error));
    process.exitCode = exitCodes.failed;
  }
}

// Flush the output and exit explicitly. An open connection, for example to an unresponsive server, would keep the process alive.
for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve));
process.exit();
