import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { ApiServers } from './servers.ts';

/**
 * Returns the API servers of all declared control planes, with the Temporal worker's own client certificate.
 * @throws CkeError with one of the Vault error codes
 */
export async function serversOf(credentials: OwnCredentials, declaration: Declaration): Promise<ApiServers> {
  return {
    cluster: declaration.name,
    addresses: controlPlanes(declaration).map(({ address }) => address),
    credentials: await credentials.kubernetes(declaration),
    mappings: declaration.trusted_rest_mappings,
  };
}
