import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { authorities, type Authority } from '../../../cluster/certificates/certificate.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { OperatorCall } from '../../vault/mounts.ts';
import { authorityMount } from '../../vault/paths.ts';

const mountsAnswer = z.object({ data: z.record(z.string(), z.object({ type: z.string() })) });
const keyListAnswer = z.object({ data: z.object({ keys: z.array(z.string()) }) });
const issuerAnswer = z.object({
  data: z.object({ issuer_id: z.string(), issuer_name: z.string(), key_id: z.string() }),
});
const migration = z.object({ data: z.object({ migration_id: z.string() }) });
const migrationStatusAnswer = z.object({ data: z.object({ migration_info: z.object({ status: z.string() }) }) });
const ignoredAnswer = z.unknown();

/** Seconds to wait for Vault to move a mount. */
const moveTimeoutSeconds = 60;

/** The name that an imported CA's issuer and key get in Vault. A cluster that was not imported has the same name for its first issuer. */
const issuerName = 'root-1';

const ckeMount = (authority: Authority): string => `cke/ca-${authority}`;

/**
 * Returns the CAs that an import from CKE (Cybozu Kubernetes Engine) still has to move out of CKE's mounts.
 * @throws CkeError InvalidRequest when a CA is missing, or when the cluster already has CAs of its own
 */
export async function authoritiesToMove({ client, token, cluster }: OperatorCall): Promise<Authority[]> {
  const mounts = (await client.read({ path: 'sys/mounts', token, shape: mountsAnswer }))?.data ?? {};
  const isPkiMount = (mount: string) => mounts[`${mount}/`]?.type === 'pki';
  const atCkeMounts = authorities.filter((authority) => isPkiMount(ckeMount(authority)));
  const atClusterMounts = authorities.filter((authority) => isPkiMount(authorityMount(cluster, authority)));
  const missing = authorities.filter(
    (authority) => !atCkeMounts.includes(authority) && !atClusterMounts.includes(authority),
  );
  if (missing.length > 0)
    throw refused(
      `Vault has no CA at ${missing.map(ckeMount).join(', ')}`,
      `check that this is the Vault that CKE uses`,
    );
  const duplicated = atCkeMounts.filter((authority) => atClusterMounts.includes(authority));
  if (duplicated.length === 0) return atCkeMounts;
  throw refused(
    `${cluster} has CAs of its own: ${duplicated.join(', ')}`,
    'import under a cluster name that has not been initialised yet',
  );
}

/** Moves one CA with its keys, which never leave Vault. */
export async function moveAuthority(call: OperatorCall, authority: Authority): Promise<void> {
  const { client, token, cluster } = call;
  const body = { from: ckeMount(authority), to: authorityMount(cluster, authority) };
  const { data } = await client.write({ path: 'sys/remount', token, body, shape: migration });
  for (let second = 0; second < moveTimeoutSeconds; second += 1) {
    const path = `sys/remount/status/${data.migration_id}`;
    const status = (await client.read({ path, token, shape: migrationStatusAnswer }))?.data.migration_info.status;
    if (status === 'success') return;
    if (status === 'failure')
      throw moveFailed(body, 'Vault reports that the move failed', 'see the log of Vault, and repeat the command');
    await sleep(1_000);
  }
  throw moveFailed(body, `not moved within ${moveTimeoutSeconds} s`, 'repeat the command');
}

/**
 * Deletes the PKI roles that Cybozu's CKE created, because they allow certificates for any host or user. Then names the CA's issuer and
 * key `root-1`. Does nothing if the issuer already has a name, because that means that this function has run before.
 */
export async function adoptAuthority({ client, token, cluster }: OperatorCall, authority: Authority): Promise<void> {
  const mount = authorityMount(cluster, authority);
  const issuer = (await client.read({ path: `${mount}/issuer/default`, token, shape: issuerAnswer }))?.data;
  if (issuer === undefined) throw refused(`${mount} has no CA`, 'check that this is the Vault that CKE uses');
  if (issuer.issuer_name !== '') return;
  const roles = await client.list({ path: `${mount}/roles`, token, shape: keyListAnswer });
  for (const role of roles?.data.keys ?? []) await client.remove({ path: `${mount}/roles/${role}`, token });
  await client.write({
    path: `${mount}/key/${issuer.key_id}`,
    token,
    body: { key_name: issuerName },
    shape: ignoredAnswer,
  });
  const body = { issuer_name: issuerName };
  await client.write({ path: `${mount}/issuer/${issuer.issuer_id}`, token, body, shape: ignoredAnswer });
}

function refused(message: string, fix: string): CkeError {
  return new CkeError({ code: 'InvalidRequest', message, fix, remedy: 'never' });
}

function moveFailed({ from, to }: { from: string; to: string }, got: string, fix: string): CkeError {
  return new CkeError({
    code: 'VaultFailed',
    message: `Vault did not move ${from} to ${to}`,
    got,
    fix,
    remedy: 'retry',
  });
}
