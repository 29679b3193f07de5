import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { TrustedRestMapping } from '../../cluster/declaration/maintenance.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import { classifyKubernetesError, kubernetesError, type KubernetesFailure } from './failure.ts';
import { discoveryOf, withMappings, type Discovery } from './discovery.ts';
import { hedge } from './hedge.ts';
import { createRequestSender, type SendRequest } from './request.ts';

/** The API servers to use, and the client certificate for them. The caller should omit servers that it knows to be unhealthy. */
export interface ApiServers {
  cluster: string;
  addresses: readonly string[];
  credentials: ClientCredentials;
  /** The declaration's `trusted_rest_mappings`. Defaults to an empty list. */
  mappings?: readonly TrustedRestMapping[];
}

/** One API server, contacted directly and not through a proxy on a node. Functions such as `deleteNodeAt` act "at" one such server. */
export interface ApiServer {
  address: string;
  send: SendRequest;
  /** Looks up the API path of a kind in the API server's discovery. */
  discover: Discovery;
  /** Looks up the API path of a kind in discovery, and falls back to the declaration's `trusted_rest_mappings`. */
  locate: Discovery;
}

export interface ServerPool {
  /**
   * Tries the servers in turn until one answers, starting with the server that answered most recently. The call must be idempotent.
   * @throws CkeError KubernetesUnavailable when no server answers, KubernetesRefused when a server refuses the request or its answer can't be read
   */
  call<T>(servers: ApiServers, action: string, call: (server: ApiServer) => Promise<T>): Promise<T>;
  /** Reads from any API server. If a server is slow, also sends the read to the next server and uses the first answer. */
  read<T>(servers: ApiServers, action: string, read: (server: ApiServer) => Promise<T>): Promise<T>;
}

const noServerKnown: KubernetesFailure = { kind: 'unavailable', because: 'no API server is known', remedy: 'retry' };

/** How long to wait before a read is also sent to the next API server. A healthy server answers within this time. */
const hedgeDelayMilliseconds = 700;

/** Creates a pool that keeps one client per API server. A client is replaced when the client certificate changes. */
export function createServerPool(): ServerPool {
  const clients = new Map<string, { certificate: string; server: ApiClient }>();
  const preferredAddresses = new Map<string, string>();

  function serverAt({ cluster, credentials, mappings = [] }: ApiServers, address: string): ApiServer {
    const key = `${cluster} ${address}`;
    const entry = clients.get(key);
    const server = entry?.certificate === credentials.certificate ? entry.server : connect(address, credentials);
    clients.set(key, { certificate: credentials.certificate, server });
    return { ...server, locate: withMappings(server.discover, mappings) };
  }

  /** Sorts the addresses so that the server that answered most recently comes first. */
  function preferredFirst({ cluster, addresses }: ApiServers): string[] {
    const first = preferredAddresses.get(cluster);
    return [...addresses].sort((a, b) => Number(b === first) - Number(a === first));
  }

  return {
    async read(servers, action, read) {
      let failedAddress = '';
      const query = async (address: string, progress: () => void) => {
        const server = serverAt(servers, address);
        try {
          return {
            address,
            result: await read({ ...server, send: (request) => server.send(request).finally(progress) }),
          };
        } catch (error) {
          failedAddress = address;
          throw error;
        }
      };
      if (servers.addresses.length === 0) throw kubernetesError(action, noServerKnown);
      const isFinalError = (error: unknown) => classifyKubernetesError(error).kind !== 'unavailable';
      try {
        const first = await hedge({
          servers: preferredFirst(servers),
          delayMilliseconds: hedgeDelayMilliseconds,
          query,
          isFinalError,
        });
        preferredAddresses.set(servers.cluster, first.address);
        return first.result;
      } catch (error) {
        throw kubernetesError(action, failureAt(failedAddress, error));
      }
    },
    async call(servers, action, call) {
      let failure = noServerKnown;
      for (const address of preferredFirst(servers)) {
        try {
          const result = await call(serverAt(servers, address));
          preferredAddresses.set(servers.cluster, address);
          return result;
        } catch (error) {
          failure = failureAt(address, error);
          if (failure.kind !== 'unavailable') break;
        }
      }
      throw kubernetesError(action, failure);
    },
  };
}

function failureAt(address: string, error: unknown): KubernetesFailure {
  const failure = classifyKubernetesError(error);
  return { ...failure, because: `${address}: ${failure.because}` };
}

type ApiClient = Omit<ApiServer, 'locate'>;

function connect(address: string, credentials: ClientCredentials): ApiClient {
  const send = createRequestSender(`https://${endpoint(address, ports.apiServer)}`, credentials);
  return { address, send, discover: discoveryOf(send) };
}
