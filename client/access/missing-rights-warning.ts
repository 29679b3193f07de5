import type { ClientCredentials } from '../../activities/access/own-credentials.ts';
import { openResponse } from '../../activities/http.ts';
import { administratorsGroup } from '../../cluster/declaration/defaults.ts';

/** Milliseconds to wait for the API server, which may be unreachable from this machine. */
const timeoutMs = 2_000;

const bindingPath = `/apis/rbac.authorization.k8s.io/v1/clusterrolebindings/${administratorsGroup}`;

/**
 * Tests the rights of a client certificate in the group `cke:administrators`: tries to read the group's ClusterRoleBinding with it.
 * Returns a warning if the request is forbidden. Returns undefined otherwise, including when no API server answers at `server`.
 */
export async function missingRightsWarning(
  server: string,
  credentials: ClientCredentials,
): Promise<string | undefined> {
  const request = { tls: credentials, timeoutMilliseconds: timeoutMs };
  const response = await openResponse(new URL(bindingPath, server), request).catch(() => undefined);
  return response?.resume().statusCode === 403 ? missingBindingWarning : undefined;
}

const missingBindingWarning =
  `this kubeconfig has no rights: the ClusterRoleBinding ${administratorsGroup} is missing, or names other groups. ` +
  'The manager creates the binding as soon as an API server is up, and restores it at each reconcile. ' +
  'Until then, use: cke-client kubeconfig --group system:masters';
