import { readFileSync } from 'node:fs';
import { stdin } from 'node:process';
import { text } from 'node:stream/consumers';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { saveContext } from '../session/contexts.ts';
import { requireFile, type FileOptions } from '../cli/given-file.ts';
import { readLoginFile } from './login-file.ts';
import { stdout } from '../terminal/terminal.ts';

/** `cke-client login FILE`: saves a login file as the current context, so that later commands use its manager. */
export async function login(argument: string | undefined, options: FileOptions): Promise<void> {
  const file = requireFile(argument, options, 'login.cke');
  const loginFile = readLoginFile(file === '-' ? await text(stdin) : textOf(file), file);
  saveContext(loginFile);
  const deleteHint =
    file === '-' ? '' : `Delete ${file}: it is no longer needed, and it gives access to the manager.\n`;
  stdout.write(`logged in to ${loginFile.context}.\n${deleteHint}Next: cke-client status\n`);
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'InvalidRequest',
      message: `${file}: cannot be read`,
      got: describeFileError(error, 'read'),
      fix: 'name the file that cke-client login-file printed on the manager',
      remedy: 'never',
    });
  }
}
