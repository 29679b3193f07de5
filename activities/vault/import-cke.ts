import { createPrivateKey, createPublicKey } from 'node:crypto';
import { z } from 'zod';
import { authorities } from '../../cluster/certificates/certificate.ts';
import { canonicalJson } from '../../cluster/canonical.ts';
import { isMapping } from '../../cluster/declaration/mapping.ts';
import { CkeError } from '../../cluster/errors.ts';
import { updateSecret } from './write-secrets.ts';
import { adoptAuthority, authoritiesToMove, moveAuthority } from '../certificates/vault/import-authorities.ts';
import { ensureKeyValueMount, presentMounts, type OperatorCall } from './mounts.ts';
import { secretsMount } from './paths.ts';
import { encryptionSecret, readSecret, serviceAccountSecret, sshSecret } from './secrets.ts';

// In this file, CKE means the original Cybozu Kubernetes Engine, from which a cluster is imported.

/** CKE's KV version 1 mount. It holds the secrets `ssh` and `k8s`. */
const ckeSecretsMount = 'cke/secrets';

/** Name of CKE's own AppRole and policy. They give access to everything below `cke/`, which includes all our clusters. */
const ckeIdentity = 'cke';

const stringMapResponseSchema = z.object({ data: z.record(z.string(), z.string()) });

export interface CkeImport {
  /** PEM of the key that signs CKE's service-account tokens. CKE stores this key in its etcd, not in Vault. */
  serviceAccountKey: string;
}

/**
 * Takes over CKE's keys and CAs in this Vault, so that the cluster's certificates, tokens and Secrets stay valid. Copies the encryption
 * keys for Secrets, the SSH keys and the signing key for service-account tokens. Then moves the CAs and removes CKE's access. Can be
 * repeated after an interruption. Returns a description of each change.
 * @throws CkeError InvalidRequest when this is not CKE's Vault, or the cluster has keys or CAs of its own. In these cases nothing is
 * changed.
 */
export async function importFromCke(call: OperatorCall, { serviceAccountKey }: CkeImport): Promise<string[]> {
  const pair = keyPairOf(serviceAccountKey);
  const toMove = await authoritiesToMove(call);
  const [encryption, ssh] = [await encryptionKeysOfCke(call), await sshKeysOfCke(call)];
  // `storeUnlessDifferent` would check this secret only after `encryption` is written.
  const storedPair = await readSecret(call, { name: 'service-account', shape: serviceAccountSecret });
  requireAbsentOrSame(call, { name: 'service-account', value: pair }, storedPair?.value);
  const present = await presentMounts(call);
  const changes = await ensureKeyValueMount(call, { mount: secretsMount(call.cluster), present });
  changes.push(
    ...(await storeUnlessDifferent(call, { name: 'encryption', shape: encryptionSecret, value: encryption })),
    ...(await storeUnlessDifferent(call, { name: 'service-account', shape: serviceAccountSecret, value: pair })),
    ...(await addSshKeys(call, ssh)),
  );
  for (const authority of toMove) {
    await moveAuthority(call, authority);
    changes.push(`moved the ${authority} CA of CKE, with its key`);
  }
  for (const authority of authorities) await adoptAuthority(call, authority);
  return [...changes, ...(await removeCkeAccess(call))];
}

async function encryptionKeysOfCke({ client, token }: OperatorCall): Promise<z.infer<typeof encryptionSecret>> {
  const stored = await client.read({ path: `${ckeSecretsMount}/k8s`, token, shape: stringMapResponseSchema });
  const aescbc = tryParseJson(stored?.data['aescbc'] ?? '');
  const keys = encryptionSecret.shape.keys.safeParse(isMapping(aescbc) ? aescbc['keys'] : undefined);
  if (keys.success) return { provider: 'aescbc', keys: keys.data };
  throw importError({
    message: `${ckeSecretsMount}/k8s has no usable keys for encryption at rest`,
    want: 'an entry aescbc with the JSON {"keys": [{"name": …, "secret": …}]}, where each secret is 32 bytes in base64',
    fix: 'check that this is the Vault that CKE uses',
  });
}

/** Reads CKE's SSH keys, by node address. CKE stores the default key under the empty string; we store it under `default`. */
async function sshKeysOfCke({ client, token }: OperatorCall): Promise<Record<string, string>> {
  const stored = await client.read({ path: `${ckeSecretsMount}/ssh`, token, shape: stringMapResponseSchema });
  const entries = Object.entries(stored?.data ?? {});
  return Object.fromEntries(entries.map(([address, key]) => [address === '' ? 'default' : address, key]));
}

async function addSshKeys(call: OperatorCall, keys: Record<string, string>): Promise<string[]> {
  if (Object.keys(keys).length === 0) return [];
  const next = async (present: Record<string, string> = {}) => ({ ...keys, ...present });
  const done = await updateSecret(call, { name: 'ssh', shape: sshSecret, next });
  return done === 'written' ? [`copied CKE's SSH keys for ${Object.keys(keys).join(', ')}`] : [];
}

interface ImportedSecret<T extends Record<string, unknown>> {
  name: 'encryption' | 'service-account';
  shape: z.ZodType<T>;
  value: T;
}

/** Stores a value. Refuses to overwrite a different value, because that value may be in use. */
async function storeUnlessDifferent<T extends Record<string, unknown>>(
  call: OperatorCall,
  { name, shape, value }: ImportedSecret<T>,
): Promise<string[]> {
  const next = async (present: T | undefined) => {
    requireAbsentOrSame(call, { name, value }, present);
    return value;
  };
  const done = await updateSecret(call, { name, shape, next });
  return done === 'written' ? [`copied CKE's secret ${name}`] : [];
}

function requireAbsentOrSame<T extends Record<string, unknown>>(
  { cluster }: OperatorCall,
  { name, value }: Omit<ImportedSecret<T>, 'shape'>,
  present: T | undefined,
): void {
  if (present === undefined || canonicalJson(present) === canonicalJson(value)) return;
  throw importError({
    message: `${cluster} already has a secret ${name} with different content`,
    fix: 'import under a cluster name that has not been initialised yet',
  });
}

/** Removes CKE's AppRole and policy, because they give access to the CAs and secrets of all clusters. */
async function removeCkeAccess({ client, token }: OperatorCall): Promise<string[]> {
  const paths = [`auth/approle/role/${ckeIdentity}`, `sys/policies/acl/${ckeIdentity}`];
  const changes: string[] = [];
  for (const path of paths) {
    if ((await client.read({ path, token, shape: z.unknown() })) === undefined) continue;
    await client.remove({ path, token });
    changes.push(`removed CKE's access: ${path}`);
  }
  return changes;
}

function keyPairOf(pem: string): z.infer<typeof serviceAccountSecret> {
  try {
    const key = createPrivateKey(pem);
    return {
      public_key: String(createPublicKey(key).export({ type: 'spki', format: 'pem' })),
      private_key: String(key.export({ type: 'pkcs8', format: 'pem' })),
    };
  } catch {
    throw importError({
      message: 'the given signing key for service-account tokens is not a private key',
      fix: 'read the key from the etcd of CKE: etcdctl get --print-value-only /cke/service-account/key',
    });
  }
}

function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function importError(complaint: { message: string; want?: string; fix: string }): CkeError {
  return new CkeError({ code: 'InvalidRequest', ...complaint, remedy: 'never' });
}
