import { z } from 'zod';
import { CkeError } from '../../cluster/errors.ts';
import { transitKeyPath } from '../vault/paths.ts';
import type { SecretCall } from '../vault/secrets.ts';

/** Versions of the transit key. */
export interface TransitKey {
  latest: number;
  /** The oldest version that can still decrypt data keys. */
  oldest: number;
}

const storedKey = z.object({
  data: z.object({
    type: z.string(),
    latest_version: z.int(),
    min_decryption_version: z.int(),
    supports_encryption: z.boolean(),
    supports_decryption: z.boolean(),
  }),
});

/**
 * Reads the version numbers of the transit key, which wraps the data keys of the cluster's Secrets.
 * @throws CkeError NotInitialised when `cke-client init` was never run with `--kms-from`, VaultFailed when the key's type can't encrypt
 * and decrypt
 */
export async function readTransitKey({ client, token, cluster }: SecretCall): Promise<TransitKey> {
  const whenRefused = kmsNotPrepared(cluster);
  const stored = await client.read({ path: transitKeyPath(cluster), token, shape: storedKey, whenRefused });
  if (stored === undefined) throw new CkeError(whenRefused);
  const { type, latest_version: latest, min_decryption_version: oldest, ...supports } = stored.data;
  if (!supports.supports_encryption || !supports.supports_decryption) throw wrongTypeError(cluster, type);
  return { latest, oldest };
}

/** The key can have the wrong type, because `cke-client init` adopts any existing key of this name, whoever created it. */
function wrongTypeError(cluster: string, type: string): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `${cluster}: the transit key’s type does not support encryption and decryption`,
    got: `${transitKeyPath(cluster)} of type ${type}`,
    want: 'type aes256-gcm96',
    fix: `have an operator delete the key (no Secret can be encrypted with it), then run: cke-client init ${cluster} --kms-from CIDR`,
    remedy: 'never',
  });
}

/** Rotates the transit key, unless its latest version is already above `version`. Returns the newest version. */
export async function ensureVersionAfter(call: SecretCall, version: number): Promise<number> {
  const before = await readTransitKey(call);
  if (before.latest > version) return before.latest;
  const { client, token, cluster } = call;
  await client.write({ path: transitKeyPath(cluster, 'rotate'), token, body: {}, shape: z.unknown() });
  return (await readTransitKey(call)).latest;
}

/** Disables decryption with transit key versions older than `version`. Vault keeps those versions, so an operator can undo this. */
export async function disableVersionsBefore(call: SecretCall, version: number): Promise<void> {
  const { client, token, cluster } = call;
  if ((await readTransitKey(call)).oldest >= version) return;
  const body = { min_decryption_version: version };
  await client.write({ path: transitKeyPath(cluster, 'config'), token, body, shape: z.unknown() });
}

/** The error when `cke-client init --kms-from` was never run. */
export function kmsNotPrepared(cluster: string) {
  return {
    code: 'NotInitialised',
    message: `${cluster}: Vault is not set up for the kms encryption provider`,
    want: `${transitKeyPath(cluster)}, and a login for vault-kms`,
    fix: `cke-client init ${cluster} --kms-from CIDR, for each network that the control planes are in`,
    remedy: 'never',
  } as const;
}
