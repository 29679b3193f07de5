import { z } from 'zod';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import { tokenSigner, type Rotatable } from '../../../cluster/certificates/trust.ts';
import { listIssuers, notInitialised } from './authority.ts';
import type { AuthorityCall } from './authority.ts';
import type { VaultClient } from '../../vault/client.ts';
import { newServiceAccountPair, updateSecret } from '../../vault/write-secrets.ts';
import { rootParameters } from '../../vault/mounts.ts';
import { authorityMount } from '../../vault/paths.ts';
import { firstTokenKey, serviceAccountSecret } from '../../vault/secrets.ts';

export interface RotationCall {
  client: VaultClient;
  token: string;
  cluster: string;
  /** The CA or the token signing key that is rotated. */
  of: Rotatable;
}

const ignoredAnswer = z.unknown();
const keyList = z.object({
  data: z.object({
    keys: z.array(z.string()),
    key_info: z.record(z.string(), z.object({ key_name: z.string().optional() })),
  }),
});

/** Name of the CA's default issuer, or of the first token signing key. Throws CkeError NotInitialised if the CA has no issuer. */
export async function currentIssuer({ of, ...call }: RotationCall): Promise<string> {
  if (of === tokenSigner) return firstTokenKey;
  const [defaultIssuer] = await listIssuers({ ...call, authority: of });
  if (defaultIssuer === undefined) throw notInitialised(call.cluster, `the ${of} CA has no issuer in Vault`);
  return defaultIssuer;
}

/** Creates a second issuer, whose key never leaves Vault (C-07). Does nothing if an issuer of this name exists. */
export async function prepareIssuer({ of, ...call }: RotationCall, name: string): Promise<void> {
  if (of === tokenSigner) return addTokenKey(call, name);
  if ((await listIssuers({ ...call, authority: of })).includes(name)) return;
  const { client, token, cluster } = call;
  const body = { ...rootParameters(`${cluster} ${of} CA ${name}`), issuer_name: name, key_name: name };
  const path = `${authorityMount(cluster, of)}/issuers/generate/root/internal`;
  await client.write({ path, token, body, shape: ignoredAnswer });
}

interface Retirement {
  name: string;
  /** The issuer that becomes the default. */
  successor: string;
}

/** Makes the successor the default issuer, and deletes the old issuer with its key, so that the old issuer can't sign any more. */
export async function retireIssuer({ of, ...call }: RotationCall, { name, successor }: Retirement): Promise<void> {
  if (of === tokenSigner) return dropTokenKey(call, { name, successor });
  await makeDefault({ ...call, authority: of }, successor);
  const { client, token, cluster } = call;
  const mount = authorityMount(cluster, of);
  if ((await listIssuers({ ...call, authority: of })).includes(name))
    await client.remove({ path: `${mount}/issuer/${name}`, token });
  // Vault refuses to delete a key while an issuer uses it. Our keys have the same names as their issuers.
  const keys = await client.list({ path: `${mount}/keys`, token, shape: keyList });
  for (const id of keys?.data.keys ?? [])
    if (keys?.data.key_info[id]?.key_name === name) await client.remove({ path: `${mount}/key/${id}`, token });
}

async function makeDefault(call: AuthorityCall & { authority: Authority }, successor: string): Promise<void> {
  const [defaultIssuer] = await listIssuers(call);
  if (defaultIssuer === successor) return;
  const path = `${authorityMount(call.cluster, call.authority)}/config/issuers`;
  await call.client.write({ path, token: call.token, body: { default: successor }, shape: ignoredAnswer });
}

type SecretCall = Omit<RotationCall, 'of'>;

async function addTokenKey(call: SecretCall, name: string): Promise<void> {
  await updateSecret(call, {
    name: 'service-account',
    shape: serviceAccountSecret,
    next: async (present) => {
      if (present === undefined) throw notInitialised(call.cluster, 'the secret service-account does not exist');
      if (present.others?.[name] !== undefined) return present;
      return { ...present, others: { ...present.others, [name]: await newServiceAccountPair() } };
    },
  });
}

/**
 * Deletes a key pair that signs service account tokens. The top level of the Vault secret holds the cluster's first pair, and later a copy
 * of the current pair. It is overwritten with the successor's pair, so that no retired key remains.
 */
async function dropTokenKey(call: SecretCall, { name, successor }: Retirement): Promise<void> {
  await updateSecret(call, {
    name: 'service-account',
    shape: serviceAccountSecret,
    next: async (present) => {
      if (present === undefined) throw notInitialised(call.cluster, 'the secret service-account does not exist');
      const { [name]: _dropped, ...others } = present.others ?? {};
      return { ...present, ...others[successor], others };
    },
  });
}
