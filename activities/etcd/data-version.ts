import { sendRequest } from '../http.ts';
import type { EtcdCredentials } from './client.ts';

interface MemberConnection {
  /** Client URL, such as `https://10.0.0.11:2379`. */
  endpoint: string;
  credentials: EtcdCredentials;
  timeoutMs: number;
}

const sizeLimit = { maxBytes: 64 * 1024, tooLong: () => new Error('the answer is too long') };

/**
 * Returns the member's storage version, such as `3.7.0`: the oldest etcd version that can read its data. Returns undefined if the member
 * reports none or can't be reached. The value comes from `/version`, because the etcd library drops this field from a member's status.
 */
export async function dataVersionOf({
  endpoint,
  credentials,
  timeoutMs,
}: MemberConnection): Promise<string | undefined> {
  try {
    const request = { tls: credentials, timeoutMilliseconds: timeoutMs, ...sizeLimit };
    const { text } = await sendRequest(`${endpoint}/version`, request);
    return /"storage":"(\d+\.\d+\.\d+)"/u.exec(text)?.[1];
  } catch {
    return undefined;
  }
}
