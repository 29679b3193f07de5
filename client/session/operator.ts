import { hostname, userInfo } from 'node:os';
import { env } from 'node:process';
import type { Person } from '../../activities/access/new-login-text.ts';

/** Returns the user's name for the history: the name from `cke-client login`, else $CKE_OPERATOR, else user@host. */
export function operatorName({ person }: { person?: Person | undefined }): string {
  if (person !== undefined) return person.name;
  const given = env['CKE_OPERATOR'];
  return given === undefined || given === '' ? `${userName()}@${hostname()}` : given;
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid-${process.getuid?.() ?? 'unknown'}`;
  }
}
