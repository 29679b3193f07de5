import { request } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse } from 'yaml';
import { cluster, lab, run } from './story.ts';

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

const decodeBase64 = (data = ''): string => Buffer.from(data, 'base64').toString();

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

interface Sent {
  method: 'GET' | 'POST';
  body?: string;
}

/** Sends one request with these certificates. Returns the HTTP status, or the error message if there is no response. */
export function ask(
  url: string,
  identity: Identity,
  { method, body }: Sent = { method: 'GET' },
): Promise<number | string> {
  return new Promise((resolve) => {
    const asked = request(url, { ...identity, method, agent: false, timeout: 3_000 }, (response) => {
      response.resume().on('end', () => resolve(response.statusCode ?? 0));
      response.on('error', (error) => resolve(error.message));
    });
    asked.on('timeout', () => asked.destroy(new Error('no answer within 3 s')));
    asked.on('error', (error) => resolve(error.message));
    asked.end(body);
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
export function retryingApiClient(names: readonly string[], identityNow = newIdentity): ApiClient {
  const urls = names.map((name) => `https://${lab.node(name).address}:6443/api/v1/namespaces/default`);
  const failed: string[] = [];
  const end = new AbortController();
  let answered = 0;
  const once = async (identity: Identity): Promise<Identity> => {
    const met: string[] = [];
    let known = identity;
    for (let attempt = 0; attempt < tries && !end.signal.aborted; attempt += 1) {
      const answer = await ask(urls[(answered + attempt) % urls.length] ?? '', known);
      if (answer === 200) {
        answered += 1;
        return known;
      }
      met.push(String(answer));
      if (answer === 401 || /certificate|issuer|signed/iu.test(String(answer))) known = await identityNow();
      await sleep(500);
    }
    if (!end.signal.aborted) failed.push([...new Set(met)].join(', '));
    return known;
  };
  const going = (async () => {
    for (let identity = await identityNow(); !end.signal.aborted;) {
      identity = await once(identity);
      await sleep(200);
    }
  })();
  return {
    failed,
    async stop() {
      end.abort();
      await going;
      return answered;
    },
  };
}
