/** `address:port`, with an IPv6 address in brackets. */
export function endpoint(address: string, port: number): string {
  return address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`;
}

/** Returns the wildcard address (`0.0.0.0` or `::`) of the IP family of `address`. */
export function wildcardAddress(address: string): string {
  return address.includes(':') ? '::' : '0.0.0.0';
}

/** The ports of the components, which are the same as in Cybozu's CKE. rivers and etcd-rivers listen only on 127.0.0.1. */
export const ports = {
  rivers: 16443,
  etcdRivers: 12379,
  etcdClient: 2379,
  etcdPeer: 2380,
  apiServer: 6443,
  controllerManager: 10257,
  scheduler: 10259,
  kubeletHealth: 10248,
  proxyHealth: 10249,
  /** vault-kms listens on all addresses: its image has no flag for the bind address. */
  kmsHealth: 10270,
} as const;

/**
 * Path of the API server's readiness check. The check excludes the KMS plugin, because the API server can still read Secrets with cached
 * keys while Vault is down.
 */
export const readyPath = '/readyz?exclude=kms-providers';

/** The URL at which programs on a node reach the API, through rivers. */
export const riversUrl = `https://127.0.0.1:${ports.rivers}`;
