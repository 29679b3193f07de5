import ssh2 from 'ssh2';
import { CkeError } from '../../../cluster/errors.ts';
import { fingerprintOf } from '../../nodes/ssh/host-key.ts';
import { updateSecret } from '../../vault/write-secrets.ts';
import { requireSecret, sshSecret, type SecretCall } from '../../vault/secrets.ts';

/**
 * Entries of the secret `ssh` during a key rotation. `next` is the new key, which is being authorised on the nodes but is not used yet.
 * `previous` is the old key, which is no longer used and is being removed from the nodes. The secret also holds per-node keys, named by
 * address; `next` and `previous` can't collide with an address.
 */
const [next, previous] = ['next', 'previous'] as const;

type Keys = Record<string, string>;

export type SshKeyStage = 'settled' | 'authorising' | 'withdrawing';

/**
 * Returns the rotation's stage: `withdrawing` if the secret has the entry `previous`, `authorising` if it has `next`, otherwise `settled`.
 * This function and the rotation steps below need an operator's Vault token.
 */
export async function sshKeyStage(call: SecretCall): Promise<SshKeyStage> {
  return stageOf(await requireSecret(call, { name: 'ssh', shape: sshSecret }));
}

function stageOf(keys: Keys): SshKeyStage {
  return keys[previous] === undefined ? (keys[next] === undefined ? 'settled' : 'authorising') : 'withdrawing';
}

/** Creates the `next` key (Ed25519), unless a rotation is already in progress. */
export async function makeNextSshKey(call: SecretCall): Promise<void> {
  await update(call, (keys) =>
    stageOf(keys) === 'settled' ? { ...keys, [next]: newSshKey(`cke-${call.cluster}`) } : keys,
  );
}

/**
 * Fingerprint of the new key, as `ssh-keygen -l` prints it. The new key is `next` before logins switch to it, and `default` afterwards.
 */
export async function newSshKeyFingerprint(call: SecretCall): Promise<string> {
  const { [next]: nextKey, default: current = '' } = await requireSecret(call, { name: 'ssh', shape: sshSecret });
  const [, blob = ''] = authorizedKeyLineOf(nextKey ?? current, '').split(' ');
  return fingerprintOf(Buffer.from(blob, 'base64'));
}

/** Switches logins to the `next` key. The old key becomes `previous`. */
export async function useNextSshKey(call: SecretCall): Promise<void> {
  await update(call, ({ [next]: nextKey, ...keys }) => {
    if (nextKey === undefined) return keys;
    const { default: oldKey } = keys;
    return { ...keys, default: nextKey, ...(oldKey !== undefined && { [previous]: oldKey }) };
  });
}

/** Deletes the previous key. Call this once no node accepts that key any more. */
export async function forgetPreviousSshKey(call: SecretCall): Promise<void> {
  await update(call, ({ [previous]: _gone, ...keys }) => keys);
}

async function update(call: SecretCall, change: (keys: Keys) => Keys): Promise<void> {
  const noKey = {
    code: 'NotInitialised',
    message: `Vault holds no SSH key for ${call.cluster}`,
    remedy: 'never',
  } as const;
  await updateSecret(call, {
    name: 'ssh',
    shape: sshSecret,
    next: async (keys) => {
      if (keys === undefined) throw new CkeError({ ...noKey, fix: `cke-client init ${call.cluster} --ssh-key FILE` });
      return change(keys);
    },
  });
}

/** A new private key in OpenSSH format. About one in 200 keys that ssh2 writes is unreadable, so each is parsed before it is used. */
export function newSshKey(comment: string): string {
  const { private: key } = ssh2.utils.generateKeyPairSync('ed25519', { comment });
  return ssh2.utils.parseKey(key) instanceof Error ? newSshKey(comment) : key;
}

/** The private keys, in PEM or OpenSSH format, that the worker needs to carry out a rotation on the nodes. */
export interface SshKeys {
  current: string;
  next?: string;
  previous?: string;
  /** Addresses of the nodes that have their own key. */
  own: string[];
}

export async function readSshKeys(call: SecretCall): Promise<SshKeys> {
  const {
    default: current = '',
    next: nextKey,
    previous: oldKey,
    ...own
  } = await requireSecret(call, {
    name: 'ssh',
    shape: sshSecret,
  });
  return {
    current,
    ...(nextKey !== undefined && { next: nextKey }),
    ...(oldKey !== undefined && { previous: oldKey }),
    own: Object.keys(own),
  };
}

/** The public half of a private key, as a line of authorized_keys. @throws CkeError InvalidRequest if the text is not a private key */
export function authorizedKeyLineOf(privateKey: string, comment: string): string {
  const parsed = ssh2.utils.parseKey(privateKey);
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  if (key === undefined || key instanceof Error)
    throw new CkeError({
      code: 'InvalidRequest',
      message: 'the SSH key stored in Vault is not a valid private key',
      remedy: 'never',
    });
  return `${key.type} ${key.getPublicSSH().toString('base64')} ${comment}`;
}
