import { CkeError } from '../../../cluster/errors.ts';
import type { PayloadKeys } from './key-file.ts';
import type { PayloadKey } from './sealed.ts';

/** The keys that encrypt the payloads of a Temporal namespace. */
export interface PayloadKeyring {
  /** Returns the key for encrypting new payloads. */
  current(): Promise<PayloadKey>;
  /**
   * Like `current`, but first refreshes the keys if Vault is reachable, because this machine's copy may predate the last key rotation.
   */
  latest(): Promise<PayloadKey>;
  /** Returns the key with this id, even if it is no longer the current key. */
  named(id: string): Promise<PayloadKey>;
}

export interface KeyringDeps {
  /** Reads this machine's copy of the keys. Returns undefined before the first `cke-client init`. */
  fromFile: () => Promise<PayloadKeys | undefined>;
  /** Reads the authoritative keys from Vault. Returns undefined if this machine has no permission to read them. */
  fromVault: () => Promise<PayloadKeys | undefined>;
  toFile: (keys: PayloadKeys) => Promise<void>;
  now?: () => number;
}

/**
 * Milliseconds for which the key file is cached. The cache must expire, because `cke-client init` or a key rotation may replace the file.
 */
const keyCacheMilliseconds = 30_000;

/**
 * Creates a keyring that reads keys from this machine's copy, so that Temporal workers and `cke-client status` keep working while Vault is
 * sealed. If the copy lacks a key, the keyring reads it from Vault. The methods throw CkeError NotInitialised if the key is not found, or
 * one of the Vault errors if Vault is needed and fails.
 */
export function createPayloadKeyring({ fromFile, fromVault, toFile, now = Date.now }: KeyringDeps): PayloadKeyring {
  let cached: { keys: Promise<PayloadKeys | undefined>; until: number } | undefined;

  const readLocalKeys = (): Promise<PayloadKeys | undefined> => {
    if (cached === undefined || cached.until < now()) {
      const entry = { keys: fromFile(), until: now() + keyCacheMilliseconds };
      cached = entry;
      entry.keys.then(
        (keys) => keys === undefined && cached === entry && (cached = undefined),
        () => cached === entry && (cached = undefined),
      );
    }
    return cached.keys;
  };

  /** All concurrent callers share one request to Vault, whose answer is cached. */
  let vaultRequest: Promise<PayloadKeys | undefined> | undefined;
  const refreshFromVault = (): Promise<PayloadKeys | undefined> => {
    vaultRequest ??= (async () => {
      const keys = await fromVault();
      if (keys === undefined) return undefined;
      await toFile(keys);
      cached = { keys: Promise.resolve(keys), until: now() + keyCacheMilliseconds };
      return keys;
    })().finally(() => (vaultRequest = undefined));
    return vaultRequest;
  };

  return {
    current: async () => currentOf((await readLocalKeys()) ?? (await refreshFromVault())),
    latest: async () =>
      currentOf(
        (await refreshFromVault().catch(() => undefined)) ?? (await readLocalKeys()) ?? (await refreshFromVault()),
      ),
    async named(id) {
      const localKeys = await readLocalKeys();
      const found = (localKeys && keyOf(localKeys, id)) ?? keyOf(await refreshFromVault(), id);
      if (found === undefined) throw noKey(`neither this machine nor Vault has the key ${id.slice(0, 40)}`);
      return found;
    },
  };
}

function currentOf(keys: PayloadKeys | undefined): PayloadKey {
  const found = keys === undefined ? undefined : keyOf(keys, keys.current);
  if (found === undefined) throw noKey('no key is available yet');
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
