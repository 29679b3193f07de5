import ssh2 from 'ssh2';
import { CkeError } from '../../cluster/errors.ts';
import { fingerprintOf } from '../node/host-key.ts';
import { updateSecret } from './first-secrets.ts';
import { demandSecret, sshSecret, type SecretCall } from './secrets.ts';

/**
 * Entries of the secret `ssh` during a rotation of the key: `next` is authorised on the nodes and not used yet; `previous` is not used any
 * more, and is being removed from the nodes. Neither name can collide with a node's address.
 */
const [next, previous] = ['next', 'previous'] as const;

type Keys = Record<string, string>;

export type SshKeyStage = 'settled' | 'authorising' | 'withdrawing';

/** Stage of the rotation, derived from which entries exist. This function and the rotation steps below need an operator's token. */
export async function sshKeyStage(call: SecretCall): Promise<SshKeyStage> {
  return stageOf(await demandSecret(call, { name: 'ssh', shape: sshSecret }));
}

function stageOf(keys: Keys): SshKeyStage {
  return keys[previous] === undefined ? (keys[next] === undefined ? 'settled' : 'authorising') : 'withdrawing';
}

/** Creates the next key (Ed25519), unless it exists. */
export async function makeNextSshKey(call: SecretCall): Promise<void> {
  await update(call, (keys) =>
    stageOf(keys) === 'settled' ? { ...keys, [next]: newSshKey(`cke-${call.cluster}`) } : keys,
  );
}

/** Fingerprint of the new key, as `ssh-keygen -l` prints it: of `next`, or of the key that has replaced `previous`. */
export async function newSshKeyFingerprint(call: SecretCall): Promise<string> {
  const { [next]: coming, default: current = '' } = await demandSecret(call, { name: 'ssh', shape: sshSecret });
  const [, blob = ''] = publicLineOf(coming ?? current, '').split(' ');
  return fingerprintOf(Buffer.from(blob, 'base64'));
}

/** Switches logins to the `next` key. The old key becomes `previous`. */
export async function useNextSshKey(call: SecretCall): Promise<void> {
  await update(call, ({ [next]: coming, ...keys }) => {
    if (coming === undefined) return keys;
    const { default: going } = keys;
    return { ...keys, default: coming, ...(going !== undefined && { [previous]: going }) };
  });
}

/** Deletes the previous key, once no server accepts it. */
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

/** The keys that the worker needs to carry out a rotation on the nodes. PEM or OpenSSH. */
export interface SshKeys {
  current: string;
  next?: string;
  previous?: string;
  /** Addresses of servers with a key of their own. */
  own: string[];
}

export async function readSshKeys(call: SecretCall): Promise<SshKeys> {
  const {
    default: current = '',
    next: coming,
    previous: going,
    ...own
  } = await demandSecret(call, {
    name: 'ssh',
    shape: sshSecret,
  });
  return {
    current,
    ...(coming !== undefined && { next: coming }),
    ...(going !== undefined && { previous: going }),
    own: Object.keys(own),
  };
}

/** The public half of a private key, as a line of authorized_keys. @throws CkeError InvalidRequest if the text is not a private key */
export function publicLineOf(privateKey: string, comment: string): string {
  const parsed = ssh2.utils.parseKey(privateKey);
  const key = Array.isArray(parsed) ? parsed[0] : parsed;
  if (key === undefined || key instanceof Error)
    throw new CkeError({
      code: 'InvalidRequest',
      message: 'what Vault stores as the SSH key is not a private key',
      remedy: 'never',
    });
  return `${key.type} ${key.getPublicSSH().toString('base64')} ${comment}`;
}
