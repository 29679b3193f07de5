import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { canonicalJson } from '../../cluster/canonical.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { VaultClient } from './client.ts';

/** The arguments for reading or writing one value in Vault's KV secrets engine, version 2. */
export interface ValueCall<T> {
  client: VaultClient;
  token: string;
  /** API path of the value's latest version, `MOUNT/data/NAME`. */
  path: string;
  shape: z.ZodType<T>;
}

const maxAttempts = 20;

/** Returns the latest value and its version number, or undefined if the value was never written or is deleted. */
export async function readVaultValue<T>(call: ValueCall<T>): Promise<{ value: T; version: number } | undefined> {
  const { value, version } = await readLatest(call);
  return value === null ? undefined : { value, version };
}

/**
 * Like `readVaultValue`, but returns `value: null` if there is no value. The version is then that of the deleted value, or 0 if the value
 * never existed.
 */
async function readLatest<T>({
  client,
  token,
  path,
  shape,
}: ValueCall<T>): Promise<{ value: T | null; version: number }> {
  const stored = z.object({ data: z.object({ data: shape.nullable(), metadata: z.object({ version: z.number() }) }) });
  const answer = await client.read({ path, token, shape: stored });
  return { value: answer?.data.data ?? null, version: answer?.data.metadata.version ?? 0 };
}

export interface ValueChange<T> {
  /** Computes the new value from the current value. */
  next: (current: T | undefined) => Promise<T>;
  /** Allows a deleted value to be written anew instead of failing. Set this only if nothing depends on the old value. */
  whenDeleted?: 'write again';
}

/**
 * Replaces the value with `next(current value)`, by check-and-set on its version. Returns `kept` when nothing had to be written. Retries
 * if another writer changed the value first, or if a newly created mount does not accept writes yet.
 * @throws CkeError NotInitialised if the value was deleted and `whenDeleted` is not set
 */
export async function updateValue<T extends Record<string, unknown>>(
  call: ValueCall<T> & ValueChange<T>,
): Promise<{ value: T; done: 'kept' | 'written' }> {
  const { client, token, path, next, whenDeleted } = call;
  for (let attempt = 1; ; attempt++) {
    try {
      const { value: current, version } = await readLatest(call);
      if (current === null && version > 0 && whenDeleted === undefined) throw deletedSecretError(path, version);
      const value = await next(current ?? undefined);
      if (current !== null && canonicalJson(current) === canonicalJson(value)) return { value, done: 'kept' };
      const body = { options: { cas: version }, data: value };
      await client.write({ path, token, body, shape: z.unknown() });
      return { value, done: 'written' };
    } catch (error) {
      const mayRetry = error instanceof CkeError && error.complaint.code === 'VaultFailed' && attempt < maxAttempts;
      if (!mayRetry) throw error;
      await sleep(200);
    }
  }
}

function deletedSecretError(path: string, version: number): CkeError {
  const [mount = '', name = ''] = path.split('/data/');
  return new CkeError({
    code: 'NotInitialised',
    message: `somebody has deleted ${name} from ${mount} in Vault`,
    want: `version ${version} of the secret; a newly generated value can't replace it`,
    fix: `vault kv undelete -mount=${mount} -versions=${version} ${name}; if that version is destroyed, restore Vault from a backup`,
    remedy: 'never',
  });
}

/** Makes Vault refuse writes to this path that don't use check-and-set. Needs an operator's token. */
export async function enableCasRequired({ client, token, path }: Omit<ValueCall<unknown>, 'shape'>): Promise<void> {
  const metadataPath = path.replace('/data/', '/metadata/');
  const shape = z.object({ data: z.object({ cas_required: z.boolean() }) });
  if ((await client.read({ path: metadataPath, token, shape }))?.data.cas_required === true) return;
  await client.write({ path: metadataPath, token, body: { cas_required: true }, shape: z.unknown() });
}
