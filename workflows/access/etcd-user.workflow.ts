import type { EtcdUser } from '../../cluster/access/etcd-user.ts';
import { etcdUserActivities } from '../proxies.ts';

/** Creates a user of the cluster's etcd. Started by `cke-client etcd user add`, which prints the user's certificate. */
export async function etcdUserWorkflow(input: { cluster: string } & EtcdUser): Promise<void> {
  return etcdUserActivities.ensureEtcdUser(input);
}
