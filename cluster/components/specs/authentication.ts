import type { Declaration } from '../../declaration/declaration.ts';
import { flagOf } from '../../declaration/extra-args.ts';
import type { KubeApiOptions } from '../../declaration/service-options.ts';
import { kubernetesMinorFacts } from '../../declaration/versions/minors.ts';
import { textFile } from '../files.ts';
import type { FileSpec } from '../spec.ts';
import { blockYaml } from '../yaml-text.ts';

const path = '/etc/kubernetes/apiserver/authentication.yml';

/**
 * Allows anonymous requests only to the health paths, which the rivers proxy on every node checks without a client certificate. The
 * restriction needs an AuthenticationConfiguration file, which Kubernetes 1.32 and later support by default.
 *
 * An API server doesn't accept our file together with OIDC flags, `--anonymous-auth` or the user's own file. If the user declares any of
 * these, our file is omitted. Unless the user turns anonymous requests off, Kubernetes' default then applies: they are accepted, and RBAC
 * limits them to the health paths and `/version`.
 */
export function authenticationArgs(options: KubeApiOptions): string[] {
  return userConfiguresAuthentication(options) ? [] : [`--authentication-config=${path}`];
}

/** Returns the AuthenticationConfiguration file that the flag from `authenticationArgs` points to. */
export function authenticationFiles({ options, kubernetes_version }: Declaration): FileSpec[] {
  if (userConfiguresAuthentication(options['kube-api'])) return [];
  const text = blockYaml({
    apiVersion: `apiserver.config.k8s.io/${kubernetesMinorFacts(kubernetes_version).authentication}`,
    kind: 'AuthenticationConfiguration',
    anonymous: { enabled: true, conditions: ['/livez', '/readyz', '/healthz'].map((at) => ({ path: at })) },
  });
  return [textFile(path, text)];
}

function userConfiguresAuthentication({ extra_args }: KubeApiOptions): boolean {
  return extra_args.some((text) => {
    const name = flagOf(text)?.name ?? '';
    return name === 'authentication-config' || name === 'anonymous-auth' || name.startsWith('oidc-');
  });
}
