import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import type { EtcdCredentials } from './client.ts';

interface MemberConnection {
  /** Client URL, such as `https://10.0.0.11:2379`. */
  endpoint: string;
  credentials: EtcdCredentials;
  timeoutMs: number;
}

/**
 * Returns the member's storage version, such as `3.7.0`: the oldest etcd version that can read its data. Returns undefined if the member
 * reports none or can't be reached. The value comes from `/version`, because the etcd library drops this field from a member's status.
 */
export async function dataVersionOf({
  endpoint,
  credentials,
  timeoutMs,
}: MemberConnection): Promise<string | undefined> {
  const { ca, certificate: cert, privateKey: key } = credentials;
  try {
    const body = await new Promise<string>((resolve, reject) => {
      const signal = AbortSignal.timeout(timeoutMs);
      get(`${endpoint}/version`, { ca, cert, key, agent: false, signal }, (answer) => {
        text(answer).then(resolve, reject);
      }).on('error', reject);
    });
    return /"storage":"(\d+\.\d+\.\d+)"/u.exec(body)?.[1];
  } catch {
    return undefined;
  }
}
