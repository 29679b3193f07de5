import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';
import { env } from 'node:process';

/**
 * Returns the user's cache or configuration folder. This is the value of the environment variable if that value is an absolute path, and
 * otherwise `folder` in the user's home directory. The XDG standard requires relative paths to be ignored.
 */
export function userFolder(variable: 'XDG_CACHE_HOME' | 'XDG_CONFIG_HOME', folder: string): string {
  const fromEnv = env[variable] ?? '';
  return isAbsolute(fromEnv) ? fromEnv : join(homedir(), folder);
}
