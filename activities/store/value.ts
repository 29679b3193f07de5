import type { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import type { StoreConnection } from './connection.ts';

/** A value and its version for compare-and-swap. The version is etcd's mod revision, which is `0` for a missing key. */
export interface Stored<T> {
  value: T;
  version: string;
}

/** Reads one key. @throws CkeError StoreUnavailable if etcd does not answer, or if the value does not match the schema */
export async function readValue<T>(
  connection: StoreConnection,
  key: string,
  schema: z.ZodType<T>,
): Promise<Stored<T> | undefined> {
  const { kvs } = await connection.read((client) => client.get(key).exec());
  const [found] = kvs;
  return found && { value: parseValue(key, found.value.toString(), schema), version: found.mod_revision };
}

/** Reads all keys below a prefix in one call. Returns the values by key, without the prefix. */
export async function readValues<T>(
  connection: StoreConnection,
  prefix: string,
  schema: z.ZodType<T>,
): Promise<Map<string, Stored<T>>> {
  const { kvs } = await connection.read((client) => client.getAll().prefix(prefix).exec());
  return new Map(
    kvs.map((kv) => {
      const key = kv.key.toString();
      const value = parseValue(key, kv.value.toString(), schema);
      return [key.slice(prefix.length), { value, version: kv.mod_revision }];
    }),
  );
}

/** Parses the JSON of a stored value, and validates it against the schema. */
export function parseValue<T>(key: string, text: string, schema: z.ZodType<T>): T {
  const parsed = schema.safeParse(jsonOf(text));
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new CkeError({
    code: 'StoreUnavailable',
    message: `${key} in the management etcd has an unexpected format`,
    got: issue ? `${issue.path.join('.') || 'value'}: ${issue.message}` : 'an unreadable value',
    want: 'a value written by this version of the program or an older one',
    fix: `inspect the value: docker compose exec etcd etcdctl get ${key}`,
    remedy: 'never',
  });
}

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    return undefined;
  }
}
