import { readFileSync } from 'node:fs';
import { stdin } from 'node:process';
import { text } from 'node:stream/consumers';
import { CkeError } from '../../cluster/errors.ts';
import { fileTrouble } from '../../cluster/file-trouble.ts';
import { saveContext } from '../contexts.ts';
import { demandFile, type FileOptions } from '../given-file.ts';
import { readLoginFile } from '../login-file.ts';
import { stdout } from '../terminal.ts';

/** `cke-client login FILE`: from now on commands use this manager. */
export async function login(argument: string | undefined, options: FileOptions): Promise<void> {
  const file = demandFile(argument, options, 'login.cke');
  const read = readLoginFile(file === '-' ? await text(stdin) : textOf(file), file);
  saveContext(read);
  const left = file === '-' ? '' : `${file} is not needed any more, and gives access to the manager: delete it.\n`;
  stdout.write(`logged in to ${read.context}.\n${left}Next: cke-client status\n`);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'InvalidRequest',
      message: `${file}: cannot be read`,
      got: fileTrouble(error, 'read'),
      fix: 'name the file that was made on the manager',
      remedy: 'never',
    });
  }
}
