import { z } from 'zod';
import { ensureWritten } from '../../encryption/kms-access.ts';
import { presentMounts, type OperatorCall } from '../../vault/mounts.ts';
import { authorityMount, kubeconfigRolePrefix, signingRolePrefix } from '../../vault/paths.ts';
import { kubeconfigMaxTtlSeconds, containsAdminGroupName, rolesWrittenByInit } from './roles.ts';

const roleListSchema = z.object({ data: z.object({ keys: z.array(z.string()) }) });
const roleLimitsSchema = z.object({
  data: z.object({ max_ttl: z.number(), not_after: z.string().nullish(), organization: z.array(z.string()).nullish() }),
});

/** Creates or updates PKI roles, with an operator's token. Returns what was done. */
export async function ensureRoles(call: OperatorCall): Promise<string[]> {
  const mounts = await presentMounts(call);
  const written: string[] = [];
  for (const { authority, name, parameters: body } of rolesWrittenByInit) {
    const mount = authorityMount(call.cluster, authority);
    if (!mounts.has(`${mount}/`)) continue;
    written.push(...(await ensureWritten(call, { path: `${mount}/roles/${name}`, body, what: name })));
  }
  return written.length === 0 ? [] : [`wrote the PKI roles ${written.join(', ')}`];
}

/**
 * Deletes PKI roles that are not in `rolesWrittenByInit`, except those that the worker may write. Such a role is left over from
 * an older release, or was created by an intruder. Returns what was done.
 */
export async function dropOtherRoles({ client, token, cluster }: OperatorCall): Promise<string[]> {
  let dropped = 0;
  for (const authority of new Set(rolesWrittenByInit.map((role) => role.authority))) {
    const mount = authorityMount(cluster, authority);
    const expectedNames = rolesWrittenByInit.filter((role) => role.authority === authority).map(({ name }) => name);
    const found = (await client.list({ path: `${mount}/roles`, token, shape: roleListSchema }))?.data.keys ?? [];
    for (const name of found.filter((one) => !expectedNames.includes(one))) {
      const path = `${mount}/roles/${name}`;
      const role = authority === 'kubernetes' ? await client.read({ path, token, shape: roleLimitsSchema }) : undefined;
      if (role !== undefined && workerMayWrite(name, role.data)) continue;
      await client.remove({ path, token });
      dropped += 1;
    }
  }
  return dropped === 0
    ? []
    : [`deleted ${dropped === 1 ? '1 PKI role' : `${dropped} PKI roles`} that this release does not use`];
}

/** Whether the worker's policy allows writing this role; see policy.ts. */
function workerMayWrite(
  name: string,
  { max_ttl, not_after, organization }: z.infer<typeof roleLimitsSchema>['data'],
): boolean {
  if (not_after) return false;
  if (name.startsWith(kubeconfigRolePrefix)) return max_ttl === kubeconfigMaxTtlSeconds;
  return name.startsWith(signingRolePrefix) && max_ttl === 0 && !organization?.some(containsAdminGroupName);
}
