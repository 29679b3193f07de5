import { createHash, createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';
import type { PayloadKeyring } from './keyring.ts';
import type { PayloadKey } from './sealed.ts';

/**
 * A pass is a signed token that gives temporary access to the codec server, which decrypts workflow payloads for Temporal's web UI.
 * Creating a pass takes the payload key, and whoever has that key can decrypt payloads anyway. Passes are not stored: every Temporal
 * worker can verify a pass with the payload key. Rotating the key invalidates all passes.
 */
interface Pass {
  /**
   * A `link` pass is part of the URL that `cke-client web-ui` prints. A browser exchanges it for a `cookie` pass, whose lifetime can't
   * be extended.
   */
  use: 'link' | 'cookie';
  /** When the pass expires, in milliseconds since 1970. */
  until: number;
}

export function makePass({ use, until }: Pass, { id, secret }: PayloadKey): string {
  const text = `${until}.${id}`;
  const signingKey = Buffer.from(hkdfSync('sha256', secret, '', `codec server, ${use}`, 32));
  return `${text}.${createHmac('sha256', signingKey).update(text).digest('base64url')}`;
}

export async function isValidPass(text: string, use: Pass['use'], keyring: PayloadKeyring): Promise<boolean> {
  const [until, id = ''] = text.split('.');
  if (!(Number(until) > Date.now())) return false;
  try {
    // After a key rotation this worker may not have the new key yet. `named` reloads the keys from Vault if it doesn't know the id.
    await keyring.named(id);
    return isSameSecret(text, makePass({ use, until: Number(until) }, await keyring.current()));
  } catch {
    return false;
  }
}

/** Compares two secrets in constant time. */
export const isSameSecret = (one: string, other: string): boolean => timingSafeEqual(digest(one), digest(other));

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
