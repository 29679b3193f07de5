import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { cluster, lab, run } from './harness.ts';

/** The credentials in a kubeconfig, as PEM. */
export interface Identity {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

interface Kubeconfig {
  clusters: { cluster: { 'certificate-authority-data': string } }[];
  users: { user: { 'client-certificate-data': string; 'client-key-data': string } }[];
}

export const decodeBase64 = (data = ''): string => Buffer.from(data, 'base64').toString();

/** A new administrator certificate, and the CAs that cke-client currently lists as trusted. */
export async function newIdentity(): Promise<Identity> {
  return identityOf(await run('cke-client', 'kubeconfig', '--cluster', cluster));
}

export function identityOf(kubeconfig: string): Identity {
  const { clusters, users }: Kubeconfig = parse(kubeconfig);
  return {
    ca: decodeBase64(clusters[0]?.cluster['certificate-authority-data']),
    cert: decodeBase64(users[0]?.user['client-certificate-data']),
    key: decodeBase64(users[0]?.user['client-key-data']),
  };
}

interface ApiRequest {
  method: 'GET' | 'POST';
  body?: string;
}

/** Sends one request with these certificates. Returns the HTTP status, or the error message if there is no response. */
export function requestStatus(
  url: string,
  identity: Identity,
  { method, body }: ApiRequest = { method: 'GET' },
): Promise<number | string> {
  return new Promise((resolve) => {
    const req = request(url, { ...identity, method, agent: false, timeout: 3_000 }, (response) => {
      response.resume().on('end', () => resolve(response.statusCode ?? 0));
      response.on('error', (error) => resolve(error.message));
    });
    req.on('timeout', () => req.destroy(new Error('no answer within 3 s')));
    req.on('error', (error) => resolve(error.message));
    req.end(body);
  });
}

export interface ApiClient {
  /** For each request that failed despite all retries, the errors that it got. */
  readonly failed: string[];
  /** Stops the client and returns how many requests succeeded. */
  stop(): Promise<number>;
}

/** Number of attempts, half a second apart, before a request counts as failed. */
const tries = 40;

/**
 * A typical API client: it verifies the API server, presents a certificate, and retries. It reloads its kubeconfig when either side
 * rejects the other's certificate.
 */
export function retryingApiClient(nodeNames: readonly string[], loadIdentity = newIdentity): ApiClient {
  const urls = nodeNames.map((name) => `https://${lab.node(name).address}:6443/api/v1/namespaces/default`);
  const failed: string[] = [];
  const stopped = new AbortController();
  let succeeded = 0;
  const requestWithRetries = async (identity: Identity): Promise<Identity> => {
    const errors: string[] = [];
    let currentIdentity = identity;
    for (let attempt = 0; attempt < tries && !stopped.signal.aborted; attempt += 1) {
      const answer = await requestStatus(urls[(succeeded + attempt) % urls.length] ?? '', currentIdentity);
      if (answer === 200) {
        succeeded += 1;
        return currentIdentity;
      }
      errors.push(String(answer));
      if (answer === 401 || /certificate|issuer|signed/iu.test(String(answer))) currentIdentity = await loadIdentity();
      await sleep(500);
    }
    if (!stopped.signal.aborted) failed.push([...new Set(errors)].join(', '));
    return currentIdentity;
  };
  const requestLoop = (async () => {
    for (let identity = await loadIdentity(); !stopped.signal.aborted;) {
      identity = await requestWithRetries(identity);
      await sleep(200);
    }
  })();
  return {
    failed,
    async stop() {
      stopped.abort();
      await requestLoop;
      return succeeded;
    },
  };
}
