import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import type { EtcdCredentials } from './client.ts';

interface Member {
  /** `https://10.0.0.11:2379`. */
  endpoint: string;
  credentials: EtcdCredentials;
  timeoutMs: number;
}

/**
 * The oldest version of etcd that can read the member's data, `3.7.0`; undefined when the member does not report it. Read from `/version`,
 * because the etcd library drops this field from a member's status.
 */
export async function dataVersionOf({ endpoint, credentials, timeoutMs }: Member): Promise<string | undefined> {
  const { ca, certificate: cert, privateKey: key } = credentials;
  try {
    const said = await new Promise<string>((resolve, reject) => {
      const signal = AbortSignal.timeout(timeoutMs);
      get(`${endpoint}/version`, { ca, cert, key, agent: false, signal }, (answer) => {
        text(answer).then(resolve, reject);
      }).on('error', reject);
    });
    return /"storage":"(\d+\.\d+\.\d+)"/u.exec(said)?.[1];
  } catch {
    return undefined;
  }
}
