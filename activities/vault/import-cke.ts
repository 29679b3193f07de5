import { createPrivateKey, createPublicKey } from 'node:crypto';
import { z } from 'zod';
import { authorities } from '../../cluster/certificates/certificate.ts';
import { canonicalJson } from '../../cluster/canonical.ts';
import { isMapping } from '../../cluster/declaration/mapping.ts';
import { CkeError } from '../../cluster/errors.ts';
import { updateSecret } from './first-secrets.ts';
import { adoptAuthority, authoritiesToMove, moveAuthority } from './import-authorities.ts';
import { ensureKeyValueMount, presentMounts, type OperatorCall } from './mounts.ts';
import { secretsMount } from './paths.ts';
import { encryptionSecret, serviceAccountSecret, sshSecret } from './secrets.ts';

/** CKE's key-value store (version 1), with `ssh` and `k8s`. */
const ckeSecrets = 'cke/secrets';

/** Name of CKE's own AppRole and policy. They give access to everything below `cke/`, which includes all our clusters. */
const ckeIdentity = 'cke';

const texts = z.object({ data: z.record(z.string(), z.string()) });

export interface CkeImport {
  /** PEM of the key that signs CKE's service-account tokens. It is in CKE's etcd, not in Vault. */
  serviceAccountKey: string;
}

/**
 * Takes over CKE's keys and CAs in this Vault, so that certificates, tokens and Secrets of its cluster stay valid. Keys for Secrets, SSH
 * keys and the key for tokens are copied, CAs are moved, and CKE's access is removed. Can be repeated after an interruption.
 * @throws CkeError InvalidRequest when this is not CKE's Vault, or the cluster has keys or CAs of its own: then nothing was changed
 */
export async function importFromCke(call: OperatorCall, { serviceAccountKey }: CkeImport): Promise<string[]> {
  const pair = pairOf(serviceAccountKey);
  const toMove = await authoritiesToMove(call);
  const [encryption, ssh] = [await encryptionKeysOfCke(call), await sshKeysOfCke(call)];
  const present = await presentMounts(call);
  const changes = await ensureKeyValueMount(call, { mount: secretsMount(call.cluster), present });
  changes.push(
    ...(await keep(call, { name: 'encryption', shape: encryptionSecret, value: encryption })),
    ...(await keep(call, { name: 'service-account', shape: serviceAccountSecret, value: pair })),
    ...(await addSshKeys(call, ssh)),
  );
  for (const authority of toMove) {
    await moveAuthority(call, authority);
    changes.push(`moved the ${authority} CA of CKE, with its key`);
  }
  for (const authority of authorities) await adoptAuthority(call, authority);
  return [...changes, ...(await withdrawCke(call))];
}

async function encryptionKeysOfCke({ client, token }: OperatorCall): Promise<z.infer<typeof encryptionSecret>> {
  const stored = await client.read({ path: `${ckeSecrets}/k8s`, token, shape: texts });
  const aescbc = parsed(stored?.data['aescbc'] ?? '');
  const keys = encryptionSecret.shape.keys.safeParse(isMapping(aescbc) ? aescbc['keys'] : undefined);
  if (keys.success) return { provider: 'aescbc', keys: keys.data };
  throw refused({
    message: `${ckeSecrets}/k8s has no keys for encryption at rest that can be used`,
    want: 'an entry aescbc: JSON with keys, a list of names with 32 bytes in base64 each',
    fix: "see that it is CKE's Vault",
  });
}

/** CKE stores the SSH key for nodes without their own key under an empty address. We store that key under `default`. */
async function sshKeysOfCke({ client, token }: OperatorCall): Promise<Record<string, string>> {
  const stored = await client.read({ path: `${ckeSecrets}/ssh`, token, shape: texts });
  const entries = Object.entries(stored?.data ?? {});
  return Object.fromEntries(entries.map(([address, key]) => [address === '' ? 'default' : address, key]));
}

async function addSshKeys(call: OperatorCall, keys: Record<string, string>): Promise<string[]> {
  if (Object.keys(keys).length === 0) return [];
  const next = async (present: Record<string, string> = {}) => ({ ...keys, ...present });
  const done = await updateSecret(call, { name: 'ssh', shape: sshSecret, next });
  return done === 'written' ? [`copied CKE's SSH keys for ${Object.keys(keys).join(', ')}`] : [];
}

interface Kept<T extends Record<string, unknown>> {
  name: 'encryption' | 'service-account';
  shape: z.ZodType<T>;
  value: T;
}

/** Stores a value. Refuses to overwrite a different one, which may be in use. */
async function keep<T extends Record<string, unknown>>(
  call: OperatorCall,
  { name, shape, value }: Kept<T>,
): Promise<string[]> {
  const next = async (present: T | undefined) => {
    if (present === undefined || canonicalJson(present) === canonicalJson(value)) return value;
    throw refused({
      message: `${call.cluster} has another secret ${name} already`,
      fix: 'import before the first cke-client init of that name',
    });
  };
  const done = await updateSecret(call, { name, shape, next });
  return done === 'written' ? [`copied CKE's secret ${name}`] : [];
}

/** Removes CKE's access, which reaches the CAs and secrets of all clusters. */
async function withdrawCke({ client, token }: OperatorCall): Promise<string[]> {
  const paths = [`auth/approle/role/${ckeIdentity}`, `sys/policies/acl/${ckeIdentity}`];
  const changes: string[] = [];
  for (const path of paths) {
    if ((await client.read({ path, token, shape: z.unknown() })) === undefined) continue;
    await client.remove({ path, token });
    changes.push(`removed CKE's access: ${path}`);
  }
  return changes;
}

function pairOf(pem: string): z.infer<typeof serviceAccountSecret> {
  try {
    const key = createPrivateKey(pem);
    return {
      public_key: String(createPublicKey(key).export({ type: 'spki', format: 'pem' })),
      private_key: String(key.export({ type: 'pkcs8', format: 'pem' })),
    };
  } catch {
    throw refused({
      message: 'the given signing key for service-account tokens is not a private key',
      fix: 'etcdctl get --print-value-only /cke/service-account/key, at the etcd of CKE, shows it',
    });
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function refused(complaint: { message: string; want?: string; fix: string }): CkeError {
  return new CkeError({ code: 'InvalidRequest', ...complaint, remedy: 'never' });
}
