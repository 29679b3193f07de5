import { z } from 'zod';
import type { AuthorityCall } from './authority.ts';
import { authorityMount } from '../../vault/paths.ts';

/** How long certificates are kept after they expire. This allows for clock skew, and lets people look up recently expired certificates. */
const safetyBuffer = '72h';

/** Makes Vault delete expired certificates and revocations of one CA, in the background. Idempotent. */
export async function tidyAuthority({ client, token, cluster, authority }: AuthorityCall): Promise<void> {
  const body = { tidy_cert_store: true, tidy_revoked_certs: true, safety_buffer: safetyBuffer };
  await client.write({ path: `${authorityMount(cluster, authority)}/tidy`, token, body, shape: z.unknown() });
}
