import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { EtcdCredentials } from './client.ts';
import { openEtcdGateway } from './gateway.ts';
import type { EtcdGateway } from './gateway.ts';

/** How to reach a cluster's etcd. */
export interface EtcdTarget {
  cluster: string;
  /** Control planes; their etcd serves clients on port 2379 and peers on port 2380. */
  nodes: { name: string; address: string }[];
  /** Credentials of etcd's user root. */
  credentials: EtcdCredentials;
}

/** Connections to etcd members. They stay open, because a TLS handshake costs more than the rest of an observation. */
export interface EtcdGateways {
  /** Returns the cached connection to `endpoint`. Opens a new connection if none is cached or the credentials have changed. */
  at(target: Pick<EtcdTarget, 'cluster' | 'credentials'>, endpoint: string): EtcdGateway;
  /** Closes all connections to a cluster's members, except the connections to `endpoints`. */
  keepOnly(cluster: string, endpoints: readonly string[]): void;
  close(): void;
}

interface OpenConnection {
  cluster: string;
  credentials: EtcdCredentials;
  gateway: EtcdGateway;
}

export function createEtcdGateways({ timeoutMs }: { timeoutMs: number }): EtcdGateways {
  const open = new Map<string, OpenConnection>();
  const drop = (key: string, { gateway }: OpenConnection): void => {
    open.delete(key);
    gateway.close();
  };
  return {
    at({ cluster, credentials }, url) {
      const key = `${cluster} ${url}`;
      const cached = open.get(key);
      if (cached && sameCredentials(cached.credentials, credentials)) return cached.gateway;
      if (cached) drop(key, cached);
      const gateway = openEtcdGateway({ endpoint: url, credentials, timeoutMs });
      open.set(key, { cluster, credentials, gateway });
      return gateway;
    },
    keepOnly(cluster, endpoints) {
      for (const [key, one] of open)
        if (one.cluster === cluster && !endpoints.includes(one.gateway.endpoint)) drop(key, one);
    },
    close() {
      for (const [key, one] of open) drop(key, one);
    },
  };
}

function sameCredentials(a: EtcdCredentials, b: EtcdCredentials): boolean {
  return a.certificate === b.certificate && a.privateKey === b.privateKey && a.ca === b.ca;
}

/** Returns the client URL for an address, such as `https://10.0.0.11:2379`. An IPv6 address is put in brackets. */
export function clientUrl(address: string): string {
  return `https://${endpoint(address, ports.etcdClient)}`;
}
