import { get } from 'node:https';
import type { ClientCredentials } from '../activities/credentials.ts';
import { boundAdministrators } from '../cluster/declaration/defaults.ts';

/** Milliseconds to wait for the API server, which may be unreachable from this machine. */
const patienceMs = 2_000;

const bindingPath = `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/${boundAdministrators}`;

/**
 * Why a certificate of the group `cke:administrators` has no rights; undefined when it has rights, or when no API server answers at
 * `server`. Administrators may read every binding, so the binding is read with the certificate itself.
 */
export function missingRights(server: string, credentials: ClientCredentials): Promise<string | undefined> {
  const { ca, certificate: cert, privateKey: key } = credentials;
  const signal = AbortSignal.timeout(patienceMs);
  return new Promise((resolve) => {
    const request = get(new URL(bindingPath, server), { ca, cert, key, signal, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode === 403 ? notBound : undefined);
    });
    request.on('error', () => resolve(undefined));
  });
}

const notBound =
  `this kubeconfig has no rights: the ClusterRoleBinding ${boundAdministrators} is missing, or names other groups. ` +
  'The manager creates the binding once an API server serves, and restores it at each reconcile. ' +
  'Until then: cke-client kubeconfig --group system:masters';
