import { readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { pid } from 'node:process';
import { fingerprintCommand } from '../../activities/nodes/ssh/host-key.ts';
import { declareHostKeys } from '../../cluster/declaration/declare-host-keys.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import type { GivenDeclaration } from '../declaration/validated-file.ts';
import { isYes } from '../cli/is-yes.ts';
import { askPerson, canAsk, stderr } from '../terminal/terminal.ts';

/** Shows the host keys that a declaration file lacks. If the user confirms the keys, writes them into the file. */
export async function offerHostKeys(
  { file, text }: GivenDeclaration,
  keys: ReadonlyMap<string, string>,
): Promise<'written' | 'not written'> {
  // Cloned machines share a host key, but a declaration may contain each key only once.
  const areUnique = new Set(keys.values()).size === keys.size;
  const newText =
    keys.size > 0 && areUnique && canAsk() && isFileUnchanged(file, text) ? declareHostKeys(text, keys) : undefined;
  if (newText === undefined) return 'not written';
  const answer = await askPerson(hostKeysQuestion(keys, file));
  if (!isYes(answer) || !isFileUnchanged(file, text)) return 'not written';
  return replaceText(file, newText);
}

/**
 * Whether the file still holds exactly `text`. False for standard input, for a file that `readDeclaration` converted (from UTF-16, for
 * example), and for a file that was edited after it was read.
 */
const isFileUnchanged = (file: string, text: string): boolean => file !== '-' && readFileSync(file, 'utf8') === text;

/** `keys` maps server names or addresses to host keys. */
export function hostKeysQuestion(keys: ReadonlyMap<string, string>, file: string): string {
  return `These servers show SSH host keys that are not in ${file} yet:
${hostKeysText(keys)}
Compare them on the console of each server: ${fingerprintCommand}
Are they right? Type yes to write them into ${file}: `;
}

/** Formats the host keys, one line per server. */
export const hostKeysText = (keys: ReadonlyMap<string, string>): string =>
  [...keys].map(([server, key]) => `  ${server}  ${key}`).join('\n');

/** Writes a temporary file and renames it over the original, so that a full disk can't destroy the declaration. */
function replaceText(file: string, text: string): 'written' | 'not written' {
  const realPath = realpathSync(file);
  const temporaryPath = `${realPath}.${pid}`;
  try {
    writeFileSync(temporaryPath, text, { mode: statSync(realPath).mode });
    renameSync(temporaryPath, realPath);
    stderr.write(`${file} has the host keys now.\n`);
    return 'written';
  } catch (error) {
    rmSync(temporaryPath, { force: true });
    stderr.write(`${file} was not changed: ${describeFileError(error, 'written')}\n`);
    return 'not written';
  }
}
