import type { EtcdGateway } from './gateway.ts';
import { EtcdCallError } from './gateway.ts';
import { ensureRole, ensureUser } from './grants.ts';

/** Prefix of all keys that the API server keeps in etcd. */
const kubernetesKeyPrefix = '/registry/';

/**
 * Creates the etcd users root and kube-apiserver, and enables authentication. Both users have no password; they log in by the common name
 * of their certificate. The function is idempotent, and completes an interrupted attempt.
 * @throws EtcdCallError
 */
export async function setUpAuthentication(gateway: EtcdGateway): Promise<void> {
  await ensureRole(gateway, 'root', []);
  await ensureRole(gateway, 'kube-apiserver', [{ may: 'Readwrite', prefix: kubernetesKeyPrefix }]);
  await ensureUser(gateway, 'root', ['root']);
  // The API server needs the role root, because it compacts etcd and only that role may compact.
  await ensureUser(gateway, 'kube-apiserver', ['kube-apiserver', 'root']);
  const { enabled } = await gateway.auth((auth) => auth.authStatus());
  if (!enabled) await gateway.auth((auth) => auth.authEnable());
}

export async function authenticationState(gateway: EtcdGateway): Promise<'enabled' | 'disabled' | 'unknown'> {
  try {
    const { enabled } = await gateway.auth((auth) => auth.authStatus());
    return enabled ? 'enabled' : 'disabled';
  } catch (error) {
    if (error instanceof EtcdCallError) return 'unknown';
    throw error;
  }
}
