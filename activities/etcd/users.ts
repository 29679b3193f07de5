import { demandHarmless, type EtcdUser } from '../../cluster/etcd/user.ts';
import type { EtcdGateway } from './gateway.ts';
import { ensureRole, ensureUser } from './grants.ts';

/**
 * Creates a user who logs in by the common name of a certificate, without a password, and a role that may read and write the keys below
 * the prefix. Idempotent: completes an interrupted attempt. A call with another prefix adds that prefix to the role.
 * @throws EtcdCallError, and CkeError InvalidRequest for a prefix that would expose Kubernetes' keys, or for one of our own roles
 */
export async function ensureEtcdUser(gateway: EtcdGateway, wanted: EtcdUser): Promise<void> {
  demandHarmless(wanted);
  const { user, role, prefix } = wanted;
  await ensureRole(gateway, role, [{ may: 'Readwrite', prefix }]);
  await ensureUser(gateway, user, [role]);
}
