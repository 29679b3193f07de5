import type { Finding } from '../problems/problem.ts';
import { isSecretName } from '../parse/secrets.ts';
import { flagRestriction } from './service-flags.ts';
import type { ServiceName } from './service-flags.ts';

const deniedNames = /^(LD_[A-Z_]+|PATH|BASH_ENV|ENV|IFS|KUBECONFIG|HOME|GCONV_PATH|GLIBC_TUNABLES)$/;

/** Validates the name of an environment variable for a component. */
export function environmentNameFinding(component: ServiceName, name: string): Finding | undefined {
  if (!/^[A-Za-z_][A-Za-z0-9_]*$/.test(name))
    return {
      code: 'invalid-env-name',
      want: 'letters, digits and _',
      hint: 'the name of a variable, without = and spaces',
    };
  if (deniedNames.test(name) || setsRestrictedEtcdFlag(component, name))
    return {
      code: 'env-not-allowed',
      want: `no ${name} here`,
      hint: 'env not allowed: this variable would change the code or the settings that the component uses',
    };
  if (isSecretName(name)) return { code: 'secret-literal', want: 'no secret in the declaration', hint: secretHint };
  return undefined;
}

/** Validates the value of an environment variable. */
export function environmentValueFinding(value: string): Finding | undefined {
  if (!/\p{Cc}/u.test(value)) return undefined;
  return { code: 'control-character', want: 'printable text', hint: 'remove the control character' };
}

/** etcd also reads each flag from a variable ETCD_…. If a flag is not allowed in `extra_args`, its variable is refused, too. */
function setsRestrictedEtcdFlag(component: ServiceName, name: string): boolean {
  if (component !== 'etcd' || !name.startsWith('ETCD_')) return false;
  return flagRestriction('etcd', name.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'), 'false') !== 'free';
}

const secretHint = 'put the secret in a file on the node, and mount the file with extra_binds';
