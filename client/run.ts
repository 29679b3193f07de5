import process, { argv } from 'node:process';
import { describeFileError } from '../cluster/file-errors.ts';
import { exitCodes } from './cli/exit-codes.ts';
import { exitOnSignals } from './cli/interrupt.ts';
import { printError, runCommand } from './run-command.ts';

/** Hides the deprecation warnings of libraries, which are not meant for operators. */
process.noDeprecation = true;

exitOnSignals();

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(exitCodes.ok);
  printError(`the output cannot be written: ${describeFileError(error, 'written')}`);
  process.exit(exitCodes.failed);
});

await runCommand(argv.slice(2));

// Flush the output and exit explicitly. An open connection, for example to an unresponsive server, would keep the process alive.
for (const stream of [process.stdout, process.stderr]) await new Promise((resolve) => stream.write('', resolve));
process.exit();
