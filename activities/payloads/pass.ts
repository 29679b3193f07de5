import { createHash, createHmac, hkdfSync, timingSafeEqual } from 'node:crypto';
import type { PayloadKeyring } from './keyring.ts';
import type { PayloadKey } from './sealed.ts';

/**
 * A token that gives access to the codec server for a limited time. Creating a pass needs the payload key, whose owner can read payloads
 * anyway. Nothing is stored: every worker can verify a pass, until the payload key is rotated.
 */
interface Pass {
  /**
   * A `link` pass is part of the address that `cke-client web-ui` prints. A browser exchanges it for a `cookie` pass, which can't be
   * extended.
   */
  use: 'link' | 'cookie';
  /** When the pass expires, in milliseconds since 1970. */
  until: number;
}

export function makePass({ use, until }: Pass, { id, secret }: PayloadKey): string {
  const text = `${until}.${id}`;
  const own = Buffer.from(hkdfSync('sha256', secret, '', `codec server, ${use}`, 32));
  return `${text}.${createHmac('sha256', own).update(text).digest('base64url')}`;
}

export async function isPass(text: string, use: Pass['use'], keyring: PayloadKeyring): Promise<boolean> {
  const [until, id = ''] = text.split('.');
  if (!(Number(until) > Date.now())) return false;
  try {
    // After a rotation this worker may not know the new key yet, so it fetches the key that the pass names from Vault.
    await keyring.named(id);
    return isSame(text, makePass({ use, until: Number(until) }, await keyring.current()));
  } catch {
    return false;
  }
}

/** Compares two secrets in constant time. */
export const isSame = (one: string, other: string): boolean => timingSafeEqual(digest(one), digest(other));

const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
