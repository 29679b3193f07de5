import { request, type RequestOptions } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ConnectionOptions } from 'node:tls';
import { ports } from '../../../cluster/components/endpoint.ts';
import type { Rotatable } from '../../../cluster/certificates/trust.ts';
import { repeatUntilStopped } from './repeat.ts';
import type { Identity } from '../support/api-client.ts';
import { declaredNames } from '../support/declaration.ts';
import { lab } from '../support/harness.ts';

/** A component acting as a TLS client: its node, the files with its certificate and trusted CAs, and the endpoints it connects to. */
interface TlsClient {
  readonly component: string;
  readonly node: string;
  /** Either a kubeconfig, or a CA file and a key pair. `pair` is the path of the certificate and key, without .crt or .key. */
  readonly files: { kubeconfig: string } | { ca: string; pair: string };
  readonly endpoints: readonly TlsEndpoint[];
}

/**
 * An endpoint and how to test it. If `how` is `'handshake'`, the test is only a TLS handshake, in which the server verifies the
 * client certificate. If `how` has a path, the test is an HTTP request, and the server must authenticate the sender.
 */
interface TlsEndpoint {
  readonly node: string;
  readonly port: number;
  readonly how: 'handshake' | { path: string; headers?: Record<string, string> };
}

const controlPlanes = declaredNames.filter((name) => name.startsWith('cp-'));
const pki = '/etc/kubernetes/pki';
const [kubeletPort, apiPath] = [10_250, '/api/v1/namespaces/default'];

const tlsEndpointsOf = (names: readonly string[], port: number, probe: TlsEndpoint['how']): TlsEndpoint[] =>
  names.map((node) => ({ node, port, how: probe }));

/** The components whose connections rely on certificates from this authority. */
export function tlsClientsOf(authority: Rotatable): TlsClient[] {
  const api = tlsEndpointsOf(controlPlanes, ports.apiServer, { path: apiPath });
  const kubeconfigClients = (component: string, nodes: readonly string[]): TlsClient[] =>
    nodes.map((node) => ({
      component,
      node,
      files: { kubeconfig: `/etc/kubernetes/${component}/kubeconfig` },
      endpoints: api,
    }));
  switch (authority) {
    case 'etcd-peer':
      return controlPlanes.map((node) => ({
        component: 'etcd',
        node,
        files: { ca: '/etc/etcd/pki/ca-peer.crt', pair: '/etc/etcd/pki/peer' },
        endpoints: tlsEndpointsOf(otherControlPlanes(node), ports.etcdPeer, 'handshake'),
      }));
    case 'server':
    case 'etcd-client':
      return controlPlanes.map((node) => ({
        component: 'kube-apiserver',
        node,
        files: { ca: `${pki}/etcd-ca.crt`, pair: `${pki}/apiserver-etcd-client` },
        endpoints: tlsEndpointsOf(controlPlanes, ports.etcdClient, 'handshake'),
      }));
    case 'kubernetes':
      return [
        ...kubeconfigClients('kubelet', declaredNames),
        ...kubeconfigClients('proxy', declaredNames),
        ...kubeconfigClients('controller-manager', controlPlanes),
        ...kubeconfigClients('scheduler', controlPlanes),
        ...controlPlanes.map((node) => ({
          component: 'kube-apiserver',
          node,
          files: { ca: `${pki}/ca.crt`, pair: `${pki}/apiserver-kubelet-client` },
          endpoints: tlsEndpointsOf(declaredNames, kubeletPort, { path: '/healthz' }),
        })),
      ];
    case 'kubernetes-aggregation':
      return controlPlanes.map((node) => ({
        component: 'front proxy',
        node,
        files: { ca: `${pki}/ca.crt`, pair: `${pki}/aggregation` },
        endpoints: tlsEndpointsOf(controlPlanes, ports.apiServer, { path: apiPath, headers: frontProxyHeaders }),
      }));
    default:
      return [];
  }
}

/** The headers in which the front proxy names the user it acts for. */
export const frontProxyHeaders = { 'X-Remote-User': 'story', 'X-Remote-Group': 'system:masters' };

const otherControlPlanes = (node: string): string[] => controlPlanes.filter((name) => name !== node);

/** Reads a TLS client's current CA, certificate and key from its node in one command. */
export async function identityOf({ node, files }: Pick<TlsClient, 'node' | 'files'>): Promise<Identity> {
  const paths = 'kubeconfig' in files ? [files.kubeconfig] : [files.ca, `${files.pair}.crt`, `${files.pair}.key`];
  const script = 'for file; do cat "$file"; echo "@@"; done';
  const texts = (await lab.node(node).exec(['sh', '-c', script, 'read', ...paths])).split('@@\n');
  const [ca = '', cert = '', key = ''] = 'kubeconfig' in files ? pemsInKubeconfig(texts[0] ?? '') : texts;
  return { ca, cert, key };
}

function pemsInKubeconfig(kubeconfig: string): string[] {
  return ['certificate-authority-data', 'client-certificate-data', 'client-key-data'].map((field) =>
    Buffer.from(new RegExp(`${field}: (\\S+)`, 'u').exec(kubeconfig)?.[1] ?? '', 'base64').toString(),
  );
}

/**
 * Connects to an endpoint. Returns `yes` on success, `away` if the server is unreachable, and otherwise the error with which one side
 * rejected the other.
 */
export async function probeTlsEndpoint({ node, port, how }: TlsEndpoint, identity: Identity): Promise<string> {
  // Use TLS 1.2: unlike in TLS 1.3, the handshake completes only after the server has verified the client certificate.
  const target = { host: lab.node(node).address, port, ...identity, maxVersion: 'TLSv1.2', timeout: 3_000 } as const;
  const answer = await (how === 'handshake' ? tryTlsHandshake(target) : tryHttpRequest({ ...target, ...how }));
  return /ECONNREFUSED|ECONNRESET|EPIPE|ETIMEDOUT|socket hang up|no answer/u.test(answer) ? 'away' : answer;
}

function tryTlsHandshake(target: ConnectionOptions): Promise<string> {
  return new Promise((resolve) => {
    const socket = connect(target, () => {
      resolve('yes');
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy(new Error('no answer')));
    socket.on('error', (error) => resolve(error.message));
    socket.on('close', () => resolve('ECONNRESET'));
  });
}

function tryHttpRequest(target: RequestOptions): Promise<string> {
  return new Promise((resolve) => {
    const req = request({ ...target, agent: false }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('error', (error) => resolve(error.message));
      response.on('end', () =>
        resolve(wasAuthenticated(response.statusCode ?? 0, text) ? 'yes' : `it answers ${text}`),
      );
    });
    req.on('timeout', () => req.destroy(new Error('no answer')));
    req.on('error', (error) => resolve(error.message));
    req.end();
  });
}

/** Whether the sender was authenticated. It does not matter here whether the request was also authorized. */
const wasAuthenticated = (status: number, text: string): boolean =>
  status !== 401 && !text.includes('system:anonymous');

export interface ConnectionSampler {
  readonly stats: ConnectionStats;
  stop(): Promise<ConnectionStats>;
}

interface ConnectionStats {
  samples: number;
  accepted: number;
  unreachable: number;
  /** One message for each rejected connection, naming the two sides and the error. */
  readonly rejections: Set<string>;
}

/** Records the result of one connection attempt. See `probeTlsEndpoint` for the values of `result`. */
export type RecordAttempt = (what: string, result: string) => void;

/** Calls `sample` repeatedly, at most once per second, until the sampler is stopped. */
export function startConnectionSampler(sample: (record: RecordAttempt) => Promise<unknown>): ConnectionSampler {
  const stats: ConnectionStats = { samples: 0, accepted: 0, unreachable: 0, rejections: new Set() };
  const record: RecordAttempt = (what, result) => {
    if (result === 'yes') stats.accepted += 1;
    else if (result === 'away') stats.unreachable += 1;
    else stats.rejections.add(`${what}: ${result.slice(0, 200)}`);
  };
  const stop = repeatUntilStopped(async () => {
    await Promise.all([sample(record), sleep(1_000)]);
    stats.samples += 1;
  });
  return { stats, stop: () => stop().then(() => stats) };
}

/** Repeatedly tests every connection that relies on this authority, using the client component's credentials. */
export function sampleTlsConnections(authority: Rotatable): ConnectionSampler {
  const clients = tlsClientsOf(authority);
  return startConnectionSampler((record) => Promise.all(clients.map((client) => probeEndpointsOf(client, record))));
}

async function probeEndpointsOf(client: TlsClient, record: RecordAttempt): Promise<void> {
  const identity = await identityOf(client);
  await Promise.all(
    client.endpoints.map(async (endpoint) => {
      const first = await probeTlsEndpoint(endpoint, identity);
      // Retry a rejection once: the files may have been replaced between reading the CA, the certificate and the key.
      const result =
        first === 'yes' || first === 'away' ? first : await probeTlsEndpoint(endpoint, await identityOf(client));
      record(`${client.component} of ${client.node} to ${endpoint.node}:${endpoint.port}`, result);
    }),
  );
}
