import { randomUUID } from 'node:crypto';
import { open, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import { fileTrouble } from '../../cluster/file-trouble.ts';

/** Keys by id, base64 of 32 bytes each; `current` names the one that encrypts. Vault and the file use this same format. */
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

interface KeysOf {
  /** `credentials_directory` of the settings. */
  directory: string;
  /** The slug of the namespace. */
  namespace: string;
}

/**
 * The file is stored beside the secret-ids, since anyone who has those can read the same keys from Vault. The dot in the file's name
 * distinguishes it from directories of clusters.
 */
function pathOf({ directory, namespace }: KeysOf): string {
  return join(directory, `payload-keys.${namespace}.json`);
}

/** @throws CkeError SettingsInvalid when the file is damaged, or readable by anyone but its owner */
export async function readKeyFile(place: KeysOf): Promise<PayloadKeys | undefined> {
  const path = pathOf(place);
  try {
    await using file = await open(path, 'r');
    if (((await file.stat()).mode & 0o177) !== 0) throw unusable(path, 'others than its owner may read it', '0600');
    const parsed = payloadKeys.safeParse(JSON.parse(await file.readFile('utf8')));
    if (!parsed.success) throw unusable(path, 'it does not hold the keys of a namespace');
    return parsed.data;
  } catch (error) {
    if (error instanceof CkeError) throw error;
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw unusable(path, error instanceof SyntaxError ? 'it is damaged' : fileTrouble(error, 'read'));
  }
}

/** Replaces the file atomically, with mode 0600. */
export async function writeKeyFile(place: KeysOf, keys: PayloadKeys): Promise<void> {
  const path = pathOf(place);
  const fresh = `${path}.${randomUUID()}`;
  await writeFile(fresh, `${JSON.stringify(keys)}\n`, { mode: 0o600, flag: 'wx' });
  await rename(fresh, path);
}

/** Clusters for which this machine has credentials. */
export async function clustersWithCredentials(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? [entry.name] : [])).sort();
}

function unusable(path: string, got: string, mode?: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the encryption keys for Temporal payloads cannot be used`,
    got,
    ...(mode !== undefined && { want: `mode ${mode}` }),
    fix: mode === undefined ? 'remove the file, then: cke-client init CLUSTER' : `chmod ${mode} ${path}`,
    remedy: 'never',
  });
}
