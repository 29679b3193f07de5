import type { Declaration } from '../declaration/declaration.ts';
import { flagOf } from '../declaration/extra-args.ts';
import type { KubeApiOptions } from '../declaration/service-options.ts';
import { rulesOf } from '../declaration/minors.ts';
import { textFile } from './files.ts';
import type { FileSpec } from './spec.ts';
import { blockYaml } from './yaml-text.ts';

const path = '/etc/kubernetes/apiserver/authentication.yml';

/**
 * Allows anonymous requests to the health paths only, because rivers on every node checks them without a certificate. This needs an
 * AuthenticationConfiguration, which Kubernetes 1.32 and later support by default. API servers don't accept our file together with OIDC
 * flags or the user's own file. If the user declares either, Kubernetes' default applies: anonymous requests are accepted, and RBAC limits
 * them to the health paths and discovery.
 */
export function authenticationArgs(options: KubeApiOptions): string[] {
  return userDecides(options) ? [] : [`--authentication-config=${path}`];
}

/** The file that `authenticationArgs` names. */
export function authenticationFiles({ options, kubernetes_version }: Declaration): FileSpec[] {
  if (userDecides(options['kube-api'])) return [];
  const text = blockYaml({
    apiVersion: `apiserver.config.k8s.io/${rulesOf(kubernetes_version).authentication}`,
    kind: 'AuthenticationConfiguration',
    anonymous: { enabled: true, conditions: ['/livez', '/readyz', '/healthz'].map((at) => ({ path: at })) },
  });
  return [textFile(path, text)];
}

function userDecides({ extra_args }: KubeApiOptions): boolean {
  return extra_args.some((text) => {
    const name = flagOf(text)?.name ?? '';
    return name === 'authentication-config' || name === 'anonymous-auth' || name.startsWith('oidc-');
  });
}
