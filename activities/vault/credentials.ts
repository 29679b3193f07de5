import { randomUUID } from 'node:crypto';
import { chmod, mkdir, open, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDnsLabel } from '../../cluster/declaration/kubernetes-names.ts';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';

/** Credentials of an AppRole login, one pair per cluster. */
export interface AppRoleCredentials {
  roleId: string;
  secretId: string;
}

interface CredentialsLocation {
  /** The setting `credentials_directory`. */
  directory: string;
  cluster: string;
}

/**
 * Reads `<directory>/<cluster>/role-id` and `secret-id`.
 * @throws CkeError NotInitialised when a file is missing; SettingsInvalid when anybody but the owner may read the secret-id
 */
export async function readAppRoleCredentials({ directory, cluster }: CredentialsLocation): Promise<AppRoleCredentials> {
  const clusterDir = clusterDirectory({ directory, cluster });
  return {
    roleId: await readValue({ path: join(clusterDir, 'role-id'), cluster, mode: 'any' }),
    secretId: await readValue({ path: join(clusterDir, 'secret-id'), cluster, mode: 'owner-only' }),
  };
}

/** Writes both files atomically, with mode 0600 in a directory with mode 0700. */
export async function writeAppRoleCredentials(
  { directory, cluster }: CredentialsLocation,
  { roleId, secretId }: AppRoleCredentials,
): Promise<void> {
  const clusterDir = clusterDirectory({ directory, cluster });
  await mkdir(clusterDir, { recursive: true, mode: 0o700 });
  await writeValue(join(clusterDir, 'role-id'), roleId);
  await writeValue(join(clusterDir, 'secret-id'), secretId);
}

function clusterDirectory({ directory, cluster }: CredentialsLocation): string {
  if (isDnsLabel(cluster)) return join(directory, cluster);
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'this is not a valid name for a cluster',
    got: JSON.stringify(cluster.slice(0, 80)),
    want: 'up to 63 lower-case letters, digits and hyphens',
    remedy: 'never',
  });
}

async function readValue({ path, cluster, mode }: { path: string; cluster: string; mode: 'any' | 'owner-only' }) {
  await using file = await open(path, 'r').catch((error: unknown) => {
    throw unreadableFileError(error, { path, cluster });
  });
  const bits = (await file.stat()).mode & 0o777;
  if (mode === 'owner-only' && (bits & 0o177) !== 0) throw insecureFileModeError(path, bits);
  const value = (await file.readFile('utf8')).trim();
  if (!/^[\x21-\x7e]{8,200}$/.test(value)) throw notInitialised(cluster, `${path} does not contain a valid id`);
  return value;
}

async function writeValue(path: string, value: string): Promise<void> {
  const tempPath = `${path}.${randomUUID()}`;
  await writeFile(tempPath, `${value}\n`, { mode: 0o600, flag: 'wx' });
  await chmod(tempPath, 0o600);
  await rename(tempPath, path);
}

function unreadableFileError(error: unknown, { path, cluster }: { path: string; cluster: string }): CkeError {
  const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
  if (code === 'ENOENT') return notInitialised(cluster, `${path} does not exist`);
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: the credentials of ${cluster} cannot be read`,
    got: describeFileError(error, 'read'),
    fix: 'run this program as the owner of the file',
    remedy: 'never',
  });
}

function notInitialised(cluster: string, got: string): CkeError {
  return new CkeError({
    code: 'NotInitialised',
    message: `cluster ${cluster} has no credentials for Vault on this machine`,
    got,
    fix: `cke-client init ${cluster}`,
    remedy: 'never',
  });
}

function insecureFileModeError(path: string, bits: number): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `${path}: users other than its owner can read this secret`,
    got: `mode 0${bits.toString(8)}`,
    want: 'mode 0600',
    fix: `chmod 600 ${path}`,
    remedy: 'never',
  });
}
