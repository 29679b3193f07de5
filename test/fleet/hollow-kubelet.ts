import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ports } from '../../cluster/components/endpoint.ts';
import { dnsNames } from '../../cluster/resources/built-in/labels.ts';
import type { HollowFiles } from './hollow-files.ts';

export interface ApiCall {
  method: 'GET' | 'POST' | 'PATCH';
  path: string;
  /** The user to act as. The administrator is in system:masters; every other user is in system:nodes. */
  user: string;
  body?: object;
}

/** Sends a request to the API server and returns the status and body. Throws if the server can't be reached. */
export type CallApi = (call: ApiCall) => Promise<{ status: number; answer: unknown }>;

export const administrator = 'fleet';

/**
 * A client for the API server at `address`. It authenticates with the front-proxy client certificate from that control plane's `files`,
 * and names the user in a header of each request, so that all kubelets can share connections.
 */
export function createApiClient(address: string, files: HollowFiles): CallApi {
  const pki = (name: string) => files.published(`/etc/kubernetes/pki/${name}`);
  const agent = new Agent({ keepAlive: true, maxSockets: 10 });
  return ({ method, path, user, body }) =>
    new Promise((resolve, reject) => {
      const headers = {
        'Content-Type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
        'X-Remote-User': user,
        'X-Remote-Group': user === administrator ? 'system:masters' : 'system:nodes',
      };
      const tls = { ca: pki('ca.crt'), cert: pki('aggregation.crt'), key: pki('aggregation.key') };
      const options = { ...tls, agent, method, headers, timeout: 10_000 };
      const req = request(`https://${address}:${ports.apiServer}${path}`, options, (response) => {
        const answered = text(response).then((responseText) => {
          resolve({
            status: response.statusCode ?? 0,
            answer: responseText === '' ? undefined : JSON.parse(responseText),
          });
        });
        answered.catch(reject);
      });
      req.on('timeout', () => req.destroy(new Error(`${path}: no answer within 10 s`))).on('error', reject);
      req.end(body && JSON.stringify(body));
    });
}

export interface HollowKubelet {
  name: string;
  address: string;
  /** Such as `v1.37.3`. */
  version: string;
}

/** Seconds between lease renewals, the same as in a real kubelet. */
const leaseRenewalSeconds = 10;

/** Registers a node as Ready, and renews its lease until `stopped` is aborted. */
export async function runKubelet(api: CallApi, kubelet: HollowKubelet, stopped: AbortSignal): Promise<void> {
  const { name } = kubelet;
  const user = `system:node:${name}`;
  const nodes = '/api/v1/nodes';
  const leases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
  const status = statusOf(kubelet);
  const labels = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' };
  await retryUntilSuccess(stopped, async () => {
    const node = { kind: 'Node', apiVersion: 'v1', metadata: { name, labels }, status };
    const created = await api({ method: 'POST', path: nodes, user, body: node });
    if (created.status !== 409) return created.status;
    return (await api({ method: 'PATCH', path: `${nodes}/${name}/status`, user, body: { status } })).status;
  });
  const spec = () => ({
    holderIdentity: name,
    leaseDurationSeconds: 40,
    renewTime: new Date().toISOString().replace('Z', '000Z'),
  });
  while (!stopped.aborted) {
    const renewed = await api({ method: 'PATCH', path: `${leases}/${name}`, user, body: { spec: spec() } }).catch(
      () => undefined,
    );
    const lease = { kind: 'Lease', apiVersion: 'coordination.k8s.io/v1', metadata: { name }, spec: spec() };
    if (renewed?.status === 404) await api({ method: 'POST', path: leases, user, body: lease }).catch(() => undefined);
    await sleep(leaseRenewalSeconds * 1000, undefined, { signal: stopped }).catch(() => undefined);
  }
}

/** Marks cluster DNS and the nodes' DNS caches as ready, because no real controllers or pods run. */
export async function markDnsReady(api: CallApi, nodes: number, stopped: AbortSignal): Promise<void> {
  const workloads = '/apis/apps/v1/namespaces/kube-system';
  const daemonSetStatus = { currentNumberScheduled: nodes, desiredNumberScheduled: nodes, numberReady: nodes };
  const patchStatus = async (path: string, status: object) =>
    (
      await api({
        method: 'PATCH',
        path: `${workloads}/${path}/status`,
        user: administrator,
        body: { status },
      })
    ).status;
  const deploymentStatus = { replicas: 2, readyReplicas: 2, availableReplicas: 2 };
  await retryUntilSuccess(stopped, () => patchStatus(`deployments/${dnsNames.app}`, deploymentStatus));
  await retryUntilSuccess(stopped, () =>
    patchStatus(`daemonsets/${dnsNames.cache}`, { ...daemonSetStatus, numberMisscheduled: 0 }),
  );
}

/** Retries every second until the API server returns a 2xx status. */
async function retryUntilSuccess(stopped: AbortSignal, attempt: () => Promise<number>): Promise<void> {
  while (!stopped.aborted) {
    const status = await attempt().catch(() => 0);
    if (status >= 200 && status < 300) return;
    await sleep(1000, undefined, { signal: stopped }).catch(() => undefined);
  }
}

function statusOf({ name, address, version }: HollowKubelet) {
  const now = new Date().toISOString().replace(/\.\d+/, '');
  const resources = { cpu: '8', memory: '16Gi', pods: '110' };
  return {
    addresses: [
      { type: 'InternalIP', address },
      { type: 'Hostname', address: name },
    ],
    capacity: resources,
    allocatable: resources,
    conditions: [
      {
        type: 'Ready',
        status: 'True',
        reason: 'KubeletReady',
        message: 'kubelet is posting ready status',
        lastHeartbeatTime: now,
        lastTransitionTime: now,
      },
    ],
    nodeInfo: {
      machineID: name,
      systemUUID: name,
      bootID: name,
      kernelVersion: '6.12.0',
      osImage: 'Debian GNU/Linux 13 (trixie)',
      containerRuntimeVersion: 'containerd://2.1.4',
      kubeletVersion: version,
      kubeProxyVersion: '',
      operatingSystem: 'linux',
      architecture: 'amd64',
    },
  };
}
