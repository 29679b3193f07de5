import { Client } from 'ssh2';
import { defaultDeadlines } from '../deadlines.ts';
import { fingerprintOf, hostKeyAlgorithms } from './host-key.ts';

/** How long a server may take to accept the connection. A server that has accepted it is up, and gets more time to present its key. */
const connectMilliseconds = 3_000;

/**
 * Returns the fingerprint (`SHA256:…`) of the host key at an address, or undefined if no server answers. Disconnects before
 * authentication, so the server receives no user name and no key.
 */
export function scanHostKey({ address, port }: { address: string; port: number }): Promise<string | undefined> {
  const client = new Client();
  const fingerprint = new Promise<string | undefined>((resolve) => {
    let timer = setTimeout(() => resolve(undefined), connectMilliseconds);
    const end = () => {
      clearTimeout(timer);
      resolve(undefined);
    };
    client.on('error', end).on('close', end);
    client.on('connect', () => {
      clearTimeout(timer);
      timer = setTimeout(end, defaultDeadlines.silence).unref();
    });
    client.connect({
      host: address,
      port,
      username: 'none',
      algorithms: { serverHostKey: hostKeyAlgorithms({ kind: 'unknown' }).flat() },
      hostVerifier: (key: Buffer) => {
        resolve(fingerprintOf(key));
        return false;
      },
    });
  });
  return fingerprint.finally(() => client.destroy());
}
