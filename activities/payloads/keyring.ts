import { CkeError } from '../../cluster/errors.ts';
import type { PayloadKeys } from './key-file.ts';
import type { PayloadKey } from './sealed.ts';

/** The payload keys of a Temporal namespace. */
export interface PayloadKeyring {
  /** The key that encrypts. */
  current(): Promise<PayloadKey>;
  /** The key that encrypts, read again from Vault if Vault answers: this machine may not know yet that the key was rotated. */
  latest(): Promise<PayloadKey>;
  /** The key of that id, old ones included. */
  named(id: string): Promise<PayloadKey>;
}

export interface KeyringPorts {
  /** Reads this machine's copy; undefined before the first init. */
  fromFile: () => Promise<PayloadKeys | undefined>;
  /** Reads Vault's keys, which are authoritative; undefined when this machine may not read them. */
  fromVault: () => Promise<PayloadKeys | undefined>;
  toFile: (keys: PayloadKeys) => Promise<void>;
  now?: () => number;
}

/** Milliseconds for which the file is cached: init or a rotation may write a new one. */
const freshMilliseconds = 30_000;

/**
 * Reads keys from this machine's copy, so that workers and `status` work while Vault is sealed, and from Vault when the copy lacks a key.
 * Throws CkeError NotInitialised, and Vault… when Vault is needed.
 */
export function createPayloadKeyring({ fromFile, fromVault, toFile, now = Date.now }: KeyringPorts): PayloadKeyring {
  let held: { keys: Promise<PayloadKeys | undefined>; until: number } | undefined;

  const local = (): Promise<PayloadKeys | undefined> => {
    if (held === undefined || held.until < now()) {
      const fresh = { keys: fromFile(), until: now() + freshMilliseconds };
      held = fresh;
      fresh.keys.then(
        (keys) => keys === undefined && held === fresh && (held = undefined),
        () => held === fresh && (held = undefined),
      );
    }
    return held.keys;
  };

  /** All concurrent callers share one request to Vault, whose answer is cached. */
  let asking: Promise<PayloadKeys | undefined> | undefined;
  const refreshed = (): Promise<PayloadKeys | undefined> => {
    asking ??= (async () => {
      const keys = await fromVault();
      if (keys === undefined) return undefined;
      await toFile(keys);
      held = { keys: Promise.resolve(keys), until: now() + freshMilliseconds };
      return keys;
    })().finally(() => (asking = undefined));
    return asking;
  };

  return {
    current: async () => currentOf((await local()) ?? (await refreshed())),
    latest: async () => currentOf((await refreshed().catch(() => undefined)) ?? (await local()) ?? (await refreshed())),
    async named(id) {
      const known = await local();
      const found = (known && keyOf(known, id)) ?? keyOf(await refreshed(), id);
      if (found === undefined) throw noKey(`neither this machine nor Vault has the key ${id.slice(0, 40)}`);
      return found;
    },
  };
}

function currentOf(keys: PayloadKeys | undefined): PayloadKey {
  const found = keys === undefined ? undefined : keyOf(keys, keys.current);
  if (found === undefined) throw noKey('there is none yet');
  return found;
}

function keyOf(keys: PayloadKeys | undefined, id: string): PayloadKey | undefined {
  const secret = keys?.keys[id];
  return secret === undefined ? undefined : { id, secret: Buffer.from(secret, 'base64') };
}

function noKey(got: string): CkeError {
  return new CkeError({
    code: 'NotInitialised',
    message: 'this machine lacks the key that encrypts Temporal payloads',
    got,
    fix: 'cke-client init CLUSTER on this machine, then repeat the command',
    remedy: 'retry',
  });
}
