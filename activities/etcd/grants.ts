import type { EtcdGateway } from './gateway.ts';

/** A role's permission for all keys that begin with `prefix`. */
export interface Grant {
  /** etcd's permission type. */
  may: 'Read' | 'Readwrite';
  prefix: string;
}

type AuthGateway = Pick<EtcdGateway, 'auth'>;

/**
 * Creates a role with `grants`. Revokes the role's other permissions under the same prefixes, because an older release may have granted
 * more. Keeps permissions under other prefixes, because an application can have several prefixes. Idempotent.
 */
export async function ensureRole({ auth }: AuthGateway, name: string, grants: readonly Grant[]): Promise<void> {
  const { roles } = await auth((client) => client.roleList());
  if (!roles.includes(name)) await auth((client) => client.roleAdd({ name }));
  if (grants.length === 0) return;
  const { perm } = await auth((client) => client.roleGet({ role: name }));
  const wanted = grants.map(({ may, prefix }) => ({
    permType: may,
    key: Buffer.from(prefix),
    range_end: prefixRangeEnd(prefix),
  }));
  const missing = wanted.filter(
    (one) => !perm.some((present) => present.permType === one.permType && isSameRange(present, one)),
  );
  const surplus = perm.filter(
    (present) => wanted.some((one) => isWithin(present, one)) && !wanted.some((one) => isSameRange(present, one)),
  );
  for (const one of missing) await auth((client) => client.roleGrantPermission({ name, perm: one }));
  for (const { key, range_end } of surplus)
    await auth((client) => client.roleRevokePermission({ role: name, key, range_end }));
}

/** The keys from `key` up to, but excluding, `range_end`; only `key` when `range_end` is empty. */
export interface Range {
  key: Buffer;
  range_end: Buffer;
}

const isSameRange = (one: Range, other: Range): boolean =>
  one.key.equals(other.key) && one.range_end.equals(other.range_end);

/** Whether a range lies entirely within `outer`, which must have a `range_end`. */
export function isWithin({ key, range_end }: Range, outer: Range): boolean {
  const startsInside = key.compare(outer.key) >= 0 && key.compare(outer.range_end) < 0;
  // The comparison with `key` rejects a `range_end` of one zero byte, which in etcd means that the range has no upper limit.
  const endsInside = range_end.length === 0 || (range_end.compare(key) > 0 && range_end.compare(outer.range_end) <= 0);
  return startsInside && endsInside;
}

/**
 * Creates a user without a password, who authenticates by the common name of a certificate. Grants the user any of `roles` that are
 * missing. Returns the roles that the user had before.
 */
export async function ensureUser({ auth }: AuthGateway, user: string, roles: readonly string[]): Promise<string[]> {
  const { users } = await auth((client) => client.userList());
  if (!users.includes(user)) await auth((client) => client.userAdd({ name: user, options: { no_password: true } }));
  const { roles: before } = await auth((client) => client.userGet({ name: user }));
  for (const role of roles) if (!before.includes(role)) await auth((client) => client.userGrantRole({ user, role }));
  return before;
}

/** Returns the first key after all keys with this prefix, by incrementing the last byte. That can't overflow: UTF-8 has no byte 255. */
function prefixRangeEnd(prefix: string): Buffer {
  const end = Buffer.from(prefix);
  end[end.length - 1] = (end[end.length - 1] ?? 0) + 1;
  return end;
}
