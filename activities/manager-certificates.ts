import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { Settings } from './settings.ts';

/** A certificate of the manager itself, which only `docker compose up` or a person renews. */
export interface ManagerCertificate {
  /** Such as `the management etcd at etcd:2379`. */
  owner: string;
  notAfter: Date;
}

/** How long a server may take to present its certificate. */
const longestMilliseconds = 5_000;

/**
 * The certificates that the manager's servers present now, and the caller's own certificate, with `caller` as its owner. A server that
 * does not answer, or does not use TLS, is left out. Rejects when the caller's own files can't be read.
 */
export async function managerCertificates(
  { etcd, temporal, vault }: Settings,
  caller: string,
): Promise<ManagerCertificate[]> {
  const servers = [
    ...etcd.endpoints.map((url) => ({ name: 'the management etcd', url })),
    ...vault.addresses.map((url) => ({ name: 'Vault', url })),
    ...(temporal.tls === undefined ? [] : [{ name: 'Temporal', url: `https://${temporal.address}` }]),
  ];
  const own = { cert: await readFile(etcd.cert_file), key: await readFile(etcd.key_file) };
  const found = await Promise.all(
    servers.map(async ({ name, url }) => {
      const { host, hostname, port } = new URL(url);
      const notAfter = await endOfShown({
        host: hostname.replaceAll(/[[\]]/gu, ''),
        port: Number(port) || 443,
        ...own,
      });
      return notAfter === undefined ? [] : [{ owner: `${name} at ${host}`, notAfter }];
    }),
  );
  return [{ owner: caller, notAfter: new X509Certificate(own.cert).validToDate }, ...found.flat()];
}

interface Server {
  host: string;
  port: number;
  /** Client certificate, PEM: etcd and Temporal refuse clients without one. */
  cert: Buffer;
  key: Buffer;
}

/** When the server's certificate expires. No data are sent, so the certificate need not be verified: an expired one is read, too. */
function endOfShown(server: Server): Promise<Date | undefined> {
  const name = isIP(server.host) === 0 ? { servername: server.host } : {};
  return new Promise((resolve) => {
    const socket = connect({ ...server, ...name, ALPNProtocols: ['h2', 'http/1.1'], rejectUnauthorized: false });
    socket.setTimeout(longestMilliseconds, () => socket.destroy());
    socket.once('secureConnect', () => {
      resolve(new Date(socket.getPeerCertificate().valid_to));
      socket.end();
    });
    socket.on('error', () => socket.destroy()).once('close', () => resolve(undefined));
  });
}
