import { randomBytes } from 'node:crypto';
import { payloadKeys, type PayloadKeys } from './key-file.ts';
import type { VaultClient } from '../../vault/client.ts';
import { enableCasRequired, readVaultValue, updateValue } from '../../vault/kv.ts';
import { payloadKeysPath } from '../../vault/paths.ts';

/** `namespace` is Temporal's namespace, not Vault's. */
export interface PayloadKeysCall {
  client: VaultClient;
  token: string;
  namespace: string;
}

/** Reads the keys that encrypt the namespace's Temporal payloads. Returns undefined before the first `cke-client init`. */
export async function readPayloadKeys({ namespace, ...call }: PayloadKeysCall): Promise<PayloadKeys | undefined> {
  return (await readVaultValue({ ...call, path: payloadKeysPath(namespace), shape: payloadKeys }))?.value;
}

interface KeyUpdate {
  keys: PayloadKeys;
  /** Whether the keys in Vault were left unchanged or written. */
  done: 'kept' | 'written';
}

/** Returns the namespace's keys, and creates the first key if there is none. Needs an operator's Vault token. */
export function ensurePayloadKeys(call: PayloadKeysCall): Promise<KeyUpdate> {
  const fresh = newKey();
  return updatePayloadKeys(call, (present) => present ?? withCurrentKey(fresh, {}));
}

/** Creates a new key and makes it the current encryption key. Old keys are kept to decrypt older payloads. Needs an operator's token. */
export function rotatePayloadKey(call: PayloadKeysCall): Promise<KeyUpdate> {
  const fresh = newKey();
  return updatePayloadKeys(call, (present) => withCurrentKey(fresh, present?.keys ?? {}));
}

async function updatePayloadKeys(
  { namespace, ...call }: PayloadKeysCall,
  next: (present: PayloadKeys | undefined) => PayloadKeys,
): Promise<KeyUpdate> {
  const location = { ...call, path: payloadKeysPath(namespace) };
  const { value, done } = await updateValue({
    ...location,
    shape: payloadKeys,
    next: async (present) => next(present),
  });
  await enableCasRequired(location);
  return { keys: value, done };
}

interface NewKey {
  id: string;
  secret: string;
}

/** Ids are random, so that keys of a lost Vault are never confused with keys of the Vault that replaces it. */
function newKey(): NewKey {
  return { id: randomBytes(6).toString('hex'), secret: randomBytes(32).toString('base64') };
}

function withCurrentKey({ id, secret }: NewKey, others: PayloadKeys['keys']): PayloadKeys {
  return { current: id, keys: { ...others, [id]: secret } };
}
