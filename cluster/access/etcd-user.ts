import { CkeError } from '../errors.ts';

/** An etcd user for an application. The user may read and write the keys below a prefix. */
export interface EtcdUser {
  /** The common name of the user's certificate. */
  user: string;
  role: string;
  prefix: string;
}

/** Prefix of all keys of Kubernetes. */
const kubernetesKeyPrefix = '/registry/';
const reservedRoles = ['root', 'kube-apiserver', 'etcd-rivers'];

/** @throws CkeError InvalidRequest for a prefix that would give access to Kubernetes' keys, or for a reserved role */
export function requireSafeEtcdUser({ role, prefix }: EtcdUser): void {
  if (prefix === '' || kubernetesKeyPrefix.startsWith(prefix) || prefix.startsWith(kubernetesKeyPrefix))
    throw refused(
      'the prefix overlaps the keys of Kubernetes',
      prefix,
      'a prefix that only the application uses, e.g. /app/',
    );
  if (reservedRoles.includes(role) || !/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/u.test(role))
    throw refused(
      'the role cannot be used',
      role,
      `up to 64 letters, digits, dots, underscores or hyphens, starting with a letter or digit; these names are reserved: ${reservedRoles.join(', ')}`,
    );
}

function refused(reason: string, got: string, want: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `no etcd user was created: ${reason}`,
    got: JSON.stringify(got.slice(0, 80)),
    want,
    remedy: 'never',
  });
}
