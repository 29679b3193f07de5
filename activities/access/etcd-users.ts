import type { EtcdUserActivities } from '../contracts/access.ts';
import type { OwnCredentials } from './own-credentials.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import { etcdAccessOf } from '../etcd/steps/access.ts';
import type { Store } from '../store/store.ts';

interface EtcdUserDeps {
  declarations: AcceptedDeclarations;
  store: Pick<Store, 'records'>;
  etcd: Pick<EtcdClusters, 'ensureUser'>;
  credentials: OwnCredentials;
}

export function etcdUserActivities(deps: EtcdUserDeps): EtcdUserActivities {
  return {
    async ensureEtcdUser({ cluster, ...wanted }) {
      const { declaration } = await deps.declarations.get(cluster, 'latest');
      await deps.etcd.ensureUser({ ...(await etcdAccessOf(deps, declaration)), wanted });
    },
  };
}
