import { request } from 'node:https';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { ownCredentials } from '../../../activities/access/own-credentials.ts';
import { declarationOf } from '../../../activities/reconcile/declarations.ts';
import { loadSettings } from '../../../activities/manager/settings.ts';
import { controlPlanes } from '../../../cluster/declaration/nodes.ts';
import { closeDeps, openDeps } from '../../../worker/deps.ts';
import { cluster, lab } from '../support/harness.ts';

export const namespace = 'keys';
const path = `/api/v1/namespaces/${namespace}/secrets`;
const controlPlaneNames = ['cp-1', 'cp-2', 'cp-3'];

interface Kubeconfig {
  clusters: { cluster: { 'certificate-authority-data': string } }[];
  users: { user: { 'client-certificate-data': string; 'client-key-data': string } }[];
}

interface DirectApiRequest {
  node: string;
  method: 'GET' | 'POST' | 'PATCH';
  path: string;
  body?: object;
}

/** Sends a request directly to one control plane's API server, bypassing rivers. The status is 0 if there is no response. */
function sendToApiServer({
  node,
  method,
  path: requestPath,
  body,
}: DirectApiRequest): Promise<{ status: number; text: string }> {
  const { clusters, users } = parse(readFileSync(lab.paths.kubeconfig, 'utf8')) as Kubeconfig;
  const pem = (text = '') => Buffer.from(text, 'base64');
  const tls = {
    ca: pem(clusters[0]?.cluster['certificate-authority-data']),
    cert: pem(users[0]?.user['client-certificate-data']),
    key: pem(users[0]?.user['client-key-data']),
  };
  const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  return new Promise((resolve) => {
    const noResponse = () => resolve({ status: 0, text: '' });
    const url = `https://${lab.node(node).address}:6443${requestPath}`;
    const headers = { 'Content-Type': type };
    const outgoing = request(url, { ...tls, method, headers, timeout: 5_000 }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (chunk: string) => (text += chunk));
      response.on('error', noResponse);
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
    });
    outgoing.on('timeout', () => outgoing.destroy());
    outgoing.on('error', noResponse);
    outgoing.end(body === undefined ? undefined : JSON.stringify(body));
  });
}

const nameOf = (index: number): string => `secret-${index}`;
const dataOf = (value: string) => ({ value: Buffer.from(value).toString('base64') });

/** Creates `count` Secrets, each with a different value. Existing Secrets are kept. */
export async function createSecrets(count: number): Promise<void> {
  await sendToApiServer({
    node: 'cp-1',
    method: 'POST',
    path: '/api/v1/namespaces',
    body: { metadata: { name: namespace } },
  });
  const queue = Array.from({ length: count }, (_, index) => index);
  const createQueuedSecrets = async () => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
      const body = { metadata: { name: nameOf(next) }, data: dataOf(`first of ${next}`) };
      await sendToApiServer({ node: 'cp-1', method: 'POST', path, body });
    }
  };
  await Promise.all(Array.from({ length: 8 }, createQueuedSecrets));
}

export interface SecretTrafficLog {
  /** Number of successful reads, by node name. */
  samples: Record<string, number>;
  /** The error messages of API servers that could not decrypt a Secret. */
  unreadable: string[];
  /** The last successfully written value of each Secret, by the Secret's index. */
  written: Map<number, string>;
}

/** Keeps reading random Secrets from etcd through each API server, and writing random Secrets, until `signal` aborts. */
export async function readAndWrite(count: number, signal: AbortSignal): Promise<SecretTrafficLog> {
  const log: SecretTrafficLog = { samples: {}, unreadable: [], written: new Map() };
  const randomIndex = () => Math.floor(Math.random() * count);
  const read = async (node: string) => {
    while (!signal.aborted) {
      const { status, text } = await sendToApiServer({ node, method: 'GET', path: `${path}/${nameOf(randomIndex())}` });
      if (status === 200) log.samples[node] = (log.samples[node] ?? 0) + 1;
      else if (/transform|decrypt|prefix|cipher/i.test(text)) log.unreadable.push(`${node}: ${text.slice(0, 200)}`);
      await sleep(100);
    }
  };
  const write = async () => {
    for (let number = 0; !signal.aborted; number++) {
      const [index, node = 'cp-1'] = [randomIndex(), controlPlaneNames[number % controlPlaneNames.length]];
      const value = `write ${number}`;
      const body = { data: dataOf(value) };
      const { status } = await sendToApiServer({ node, method: 'PATCH', path: `${path}/${nameOf(index)}`, body });
      if (status === 200) log.written.set(index, value);
      // Without a response, it is unknown whether the value was written.
      if (status === 0) log.written.delete(index);
      await sleep(100);
    }
  };
  await Promise.all([...controlPlaneNames.map(read), write()]);
  return log;
}

/** Reads the Secrets through one API server, and returns those that lack the value last written to them. */
export async function wrongValues(node: string, written: SecretTrafficLog['written']): Promise<string[]> {
  const wrong: string[] = [];
  for (const [index, value] of written) {
    const { status, text } = await sendToApiServer({ node, method: 'GET', path: `${path}/${nameOf(index)}` });
    const found = status === 200 ? (JSON.parse(text) as { data: { value: string } }).data.value : `status ${status}`;
    if (found !== dataOf(value).value) wrong.push(`${nameOf(index)}: ${found}`);
  }
  return wrong;
}

function prefixOf(value: Uint8Array): string {
  const start = Buffer.from(value.subarray(0, 80)).toString('latin1');
  return /^k8s:enc:\w+:v\d:[^:]+:/.exec(start)?.[0] ?? 'in clear';
}

/** Counts the Secrets in etcd by the prefix of their stored value, which names the encryption provider and key. */
export const storedPrefixes = (): Promise<Record<string, number>> => countStoredSecretsBy(prefixOf);

/** Counts the Secrets in etcd, grouped by what `mark` returns for their stored value. */
export async function countStoredSecretsBy(mark: (value: Uint8Array) => string): Promise<Record<string, number>> {
  const deps = openDeps(loadSettings(lab.paths.settings));
  try {
    const stored = await deps.store.declarations.get(cluster, 'latest');
    const declaration = declarationOf(cluster, { text: '', ...stored });
    const credentials = await ownCredentials(deps.vault).etcd(declaration);
    const target = { cluster, nodes: controlPlanes(declaration), credentials };
    const counts: Record<string, number> = {};
    for (let after: string | undefined; ;) {
      const query = {
        prefix: '/registry/secrets/',
        limit: 200,
        mark,
        ...(after !== undefined && { after }),
      };
      const { entries, more } = await deps.etcd.page({ ...target, query });
      for (const entry of entries) counts[entry.mark] = (counts[entry.mark] ?? 0) + 1;
      after = entries.at(-1)?.key;
      if (more === 'no') return counts;
    }
  } finally {
    closeDeps(deps);
  }
}
