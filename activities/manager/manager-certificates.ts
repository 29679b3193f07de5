import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import type { Settings } from './settings.ts';

/**
 * A certificate used on the manager (the machine that runs the worker, the management etcd, Vault and Temporal). These certificates are
 * renewed only by `docker compose up` or by hand.
 */
export interface ManagerCertificate {
  /** Who uses the certificate, e.g. `the management etcd at etcd:2379`. */
  owner: string;
  notAfter: Date;
}

/** How long a server may take to present its certificate. */
const handshakeMilliseconds = 5_000;

/**
 * Returns the certificates that the manager's servers currently present, plus this process's client certificate for the management etcd.
 * Skips a server that does not answer or does not use TLS. Throws if the client certificate or its key can't be read.
 */
export async function managerCertificates(
  { etcd, temporal, vault }: Settings,
  clientCertificateOwner: string,
): Promise<ManagerCertificate[]> {
  const servers = [
    ...etcd.endpoints.map((url) => ({ name: 'the management etcd', url })),
    ...vault.addresses.map((url) => ({ name: 'Vault', url })),
    ...(temporal.tls === undefined ? [] : [{ name: 'Temporal', url: `https://${temporal.address}` }]),
  ];
  const clientCredentials = { cert: await readFile(etcd.cert_file), key: await readFile(etcd.key_file) };
  const found = await Promise.all(
    servers.map(async ({ name, url }) => {
      const { host, hostname, port } = new URL(url);
      const notAfter = await serverCertificateExpiry({
        host: hostname.replaceAll(/[[\]]/gu, ''),
        port: Number(port) || 443,
        ...clientCredentials,
      });
      return notAfter === undefined ? [] : [{ owner: `${name} at ${host}`, notAfter }];
    }),
  );
  return [
    { owner: clientCertificateOwner, notAfter: new X509Certificate(clientCredentials.cert).validToDate },
    ...found.flat(),
  ];
}

interface Server {
  host: string;
  port: number;
  /** Client certificate, PEM: etcd and Temporal refuse clients without one. */
  cert: Buffer;
  key: Buffer;
}

/**
 * Returns when the server's certificate expires. The certificate is not verified, so that an expired certificate can be read too. This is
 * safe because no data is sent.
 */
function serverCertificateExpiry(server: Server): Promise<Date | undefined> {
  const sniOption = isIP(server.host) === 0 ? { servername: server.host } : {};
  return new Promise((resolve) => {
    const socket = connect({ ...server, ...sniOption, ALPNProtocols: ['h2', 'http/1.1'], rejectUnauthorized: false });
    socket.setTimeout(handshakeMilliseconds, () => socket.destroy());
    socket.once('secureConnect', () => {
      resolve(new Date(socket.getPeerCertificate().valid_to));
      socket.end();
    });
    socket.on('error', () => socket.destroy()).once('close', () => resolve(undefined));
  });
}
