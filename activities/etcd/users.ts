import { requireSafeEtcdUser, type EtcdUser } from '../../cluster/access/etcd-user.ts';
import type { EtcdGateway } from './gateway.ts';
import { ensureRole, ensureUser } from './grants.ts';

/**
 * Creates a user and a role that may read and write the keys under the prefix. The user has no password and authenticates by the common
 * name of a certificate. Idempotent: a retry completes an interrupted attempt. A call with another prefix adds that prefix to the role.
 * @throws EtcdCallError
 * @throws CkeError InvalidRequest if the prefix would expose Kubernetes' keys, or if the role is reserved, such as `root`
 */
export async function ensureEtcdUser(gateway: EtcdGateway, wanted: EtcdUser): Promise<void> {
  requireSafeEtcdUser(wanted);
  const { user, role, prefix } = wanted;
  await ensureRole(gateway, role, [{ may: 'Readwrite', prefix }]);
  await ensureUser(gateway, user, [role]);
}
