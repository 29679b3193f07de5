import { z } from 'zod';
import { readVaultValue, updateValue } from '../vault/kv.ts';
import { resourceSecretPath } from '../vault/paths.ts';
import type { SecretCall } from '../vault/secrets.ts';

/** Identifies a user-defined Secret by its namespace and name in Kubernetes. */
export interface SecretRef {
  namespace: string;
  name: string;
}

/** Data of a Secret, in base64 as in Kubernetes. */
const contentSchema = z.object({ data: z.record(z.string(), z.string()) });

/** Reads the data of a Secret from Vault. Returns undefined if no data are stored. */
export async function readResourceSecret(
  { client, token, cluster }: SecretCall,
  secretRef: SecretRef,
): Promise<{ data: Record<string, string>; version: number } | undefined> {
  const path = resourceSecretPath(cluster, secretRef);
  const found = await readVaultValue({ client, token, path, shape: contentSchema });
  return found && { data: found.value.data, version: found.version };
}

/** Stores the data of a Secret, unless the same data are already stored. Returns the stored version. */
export async function writeResourceSecret(
  call: SecretCall,
  secretRef: SecretRef,
  data: Record<string, string>,
): Promise<number> {
  const { client, token, cluster } = call;
  const path = resourceSecretPath(cluster, secretRef);
  const next = async () => ({ data });
  await updateValue({ client, token, path, shape: contentSchema, next, whenDeleted: 'write again' });
  return (await readResourceSecret(call, secretRef))?.version ?? 0;
}

/** Deletes all versions of a Secret's data from Vault. Does nothing if there are none. */
export async function removeResourceSecret(
  { client, token, cluster }: SecretCall,
  secretRef: SecretRef,
): Promise<void> {
  await client.remove({ path: resourceSecretPath(cluster, secretRef).replace('/data/', '/metadata/'), token });
}
