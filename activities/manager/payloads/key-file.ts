import { randomUUID } from 'node:crypto';
import { open, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { CkeError } from '../../../cluster/errors.ts';
import { describeFileError } from '../../../cluster/file-errors.ts';

/**
 * The keys that encrypt Temporal payloads. `keys` maps each id to 32 bytes in base64. `current` is the id of the key used for new
 * payloads. Vault and the local key file both use this format.
 */
export const payloadKeys = z
  .object({
    current: z.string().min(1),
    keys: z.record(
      z.string(),
      z.string().refine((text) => Buffer.from(text, 'base64').length === 32),
    ),
  })
  .refine(({ current, keys }) => keys[current] !== undefined);

export type PayloadKeys = z.infer<typeof payloadKeys>;

interface KeyFileLocation {
  /** The setting `credentials_directory`. */
  directory: string;
  /** The slug of the Temporal namespace. */
  namespace: string;
}

/**
 * Returns the path of the key file, next to the AppRole secret-ids. Storing the keys there exposes nothing new: anyone who has the
 * secret-ids can read the keys from Vault. The file name cannot collide with a cluster's directory, because cluster names contain no dots.
 */
function pathOf({ directory, namespace }: KeyFileLocation): string {
  return join(directory, `payload-keys.${namespace}.json`);
}

/** @throws CkeError SettingsInvalid when the file is damaged, or readable by anyone but its owner */
export async function readKeyFile(location: KeyFileLocation): Promise<PayloadKeys | undefined> {
  const path = pathOf(location);
  try {
    await using file = await open(path, 'r');
    if (((await file.stat()).mode & 0o177) !== 0)
      throw invalidKeyFileError(
        path,
        'the file is executable, or users other than its owner have access to it',
        '0600',
      );
    const parsed = payloadKeys.safeParse(JSON.parse(await file.readFile('utf8')));
    if (!parsed.success) throw invalidKeyFileError(path, 'the file does not contain valid payload keys');
    return parsed.data;
  } catch (error) {
    if (error instanceof CkeError) throw error;
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw invalidKeyFileError(path, error instanceof SyntaxError ? 'it is damaged' : describeFileError(error, 'read'));
  }
}

/** Replaces the file atomically, with mode 0600. */
export async function writeKeyFile(location: KeyFileLocation, keys: PayloadKeys): Promise<void> {
  const path = pathOf(location);
  const tempPath = `${path}.${randomUUID()}`;
  await writeFile(tempPath, `${JSON.stringify(keys)}\n`, { mode: 0o600, flag: 'wx' });
  await rename(tempPath, path);
}

/** Clusters for which this machine has credentials. */
export async function clustersWithCredentials(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? [entry.name] : [])).sort();
}

function invalidKeyFileError(path: string, got: string, mode?: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the encryption keys for Temporal payloads cannot be used`,
    got,
    ...(mode !== undefined && { want: `mode ${mode}` }),
    fix: mode === undefined ? 'remove the file, then: cke-client init CLUSTER' : `chmod ${mode} ${path}`,
    remedy: 'never',
  });
}
