import type { V1Service } from '@kubernetes/client-node';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { AsJson } from './core.ts';
import { readLiveObject } from './objects.ts';
import type { ApiServer } from './servers.ts';

/**
 * Returns the DNS servers for names outside the cluster: the cluster IP of `dns_service` if that Service has one, otherwise `dns_servers`.
 * An empty list means that each node uses its own DNS servers.
 */
export async function readUpstreamDnsServers(
  server: ApiServer,
  { dns_service, dns_servers }: Pick<Declaration, 'dns_service' | 'dns_servers'>,
): Promise<string[]> {
  if (dns_service === undefined) return dns_servers;
  const [namespace = '', name = ''] = dns_service.split('/');
  const service = await readLiveObject(server, { apiVersion: 'v1', kind: 'Service', metadata: { name, namespace } });
  const address = (service as AsJson<V1Service> | undefined)?.spec?.clusterIP;
  return address === undefined || address === '' || address === 'None' ? dns_servers : [address];
}
