import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { TrustedRestMapping } from '../../cluster/declaration/maintenance.ts';
import type { ClientCredentials } from '../credentials.ts';
import { classifyKubernetesError, kubernetesError, type KubernetesFailure } from './failure.ts';
import { discoveryOf, withMappings, type Discovery } from './discovery.ts';
import { hedge } from './hedge.ts';
import { requestsTo, type SendRequest } from './request.ts';

/** The API servers to use, and the client certificate for them. Only healthy ones are listed. */
export interface ApiServers {
  cluster: string;
  addresses: readonly string[];
  credentials: ClientCredentials;
  /** `trusted_rest_mappings` of the declaration; none when absent. */
  mappings?: readonly TrustedRestMapping[];
}

/** One API server, contacted directly and not through a proxy on a node. */
export interface ApiServer {
  address: string;
  send: SendRequest;
  /** API path of a kind, from the API server's discovery. */
  discover: Discovery;
  /** API path of a kind, from discovery or else from the declaration's `trusted_rest_mappings`. */
  locate: Discovery;
}

export interface ServerPool {
  /**
   * Calls the server that answered last, and the next one if it does not answer. The call must be idempotent.
   * @throws CkeError KubernetesUnavailable when none answers, KubernetesRefused when a server refuses the request
   */
  call<T>(servers: ApiServers, what: string, call: (server: ApiServer) => Promise<T>): Promise<T>;
  /** Reads from any API server, and does not wait for a silent server while another one answers. */
  read<T>(servers: ApiServers, what: string, read: (server: ApiServer) => Promise<T>): Promise<T>;
}

const nobodyKnown: KubernetesFailure = { kind: 'unavailable', because: 'no API server is known', remedy: 'retry' };

/** Milliseconds to wait before also asking the next API server. A healthy one answers each request of an observation in this time. */
const readPatience = 700;

/** Keeps one client per API server while the credentials stay the same. */
export function createServerPool(): ServerPool {
  const known = new Map<string, { certificate: string; server: Connected }>();
  const preferred = new Map<string, string>();

  function serverAt({ cluster, credentials, mappings = [] }: ApiServers, address: string): ApiServer {
    const key = `${cluster} ${address}`;
    const entry = known.get(key);
    const server = entry?.certificate === credentials.certificate ? entry.server : connect(address, credentials);
    known.set(key, { certificate: credentials.certificate, server });
    return { ...server, locate: withMappings(server.discover, mappings) };
  }

  /** The server that answered last comes first. */
  function inOrder({ cluster, addresses }: ApiServers): string[] {
    const first = preferred.get(cluster);
    return [...addresses].sort((a, b) => Number(b === first) - Number(a === first));
  }

  return {
    async read(servers, what, read) {
      const ask = async (address: string, progress: () => void) => {
        const server = serverAt(servers, address);
        const result = await read({ ...server, send: (request) => server.send(request).finally(progress) });
        preferred.set(servers.cluster, address);
        return result;
      };
      if (servers.addresses.length === 0) throw kubernetesError(what, nobodyKnown);
      const isAnswer = (error: unknown) => classifyKubernetesError(error).kind !== 'unavailable';
      try {
        return await hedge({ servers: inOrder(servers), patience: readPatience, ask, isAnswer });
      } catch (error) {
        throw kubernetesError(what, classifyKubernetesError(error));
      }
    },
    async call(servers, what, call) {
      let failure = nobodyKnown;
      for (const address of inOrder(servers)) {
        try {
          const result = await call(serverAt(servers, address));
          preferred.set(servers.cluster, address);
          return result;
        } catch (error) {
          const seen = classifyKubernetesError(error);
          failure = { ...seen, because: `${address}: ${seen.because}` };
          if (seen.kind !== 'unavailable') break;
        }
      }
      throw kubernetesError(what, failure);
    },
  };
}

type Connected = Omit<ApiServer, 'locate'>;

function connect(address: string, credentials: ClientCredentials): Connected {
  const send = requestsTo(`https://${endpoint(address, ports.apiServer)}`, credentials);
  return { address, send, discover: discoveryOf(send) };
}
