import { randomBytes } from 'node:crypto';

/**
 * Generates a user name for the management etcd, such as `bob.3f9c2a71`, for a person who has no etcd user yet. The name is also the
 * common name of the person's certificates. Because of the random suffix, a person whose logins were revoked gets a different name next
 * time, so the old certificates remain invalid.
 */
export function newEtcdUserName(person: string): string {
  return `${person}.${randomBytes(4).toString('hex')}`;
}

/** The person to whom an etcd user belongs: `bob` for `bob.3f9c2a71`. Users that earlier releases created have no suffix. */
export function personOf(user: string): string {
  return user.replace(/\.[0-9a-f]{8}$/u, '');
}
