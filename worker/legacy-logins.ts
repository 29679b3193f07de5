import { readFileSync } from 'node:fs';
import { createServer, isIP, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { connect } from 'node:tls';
import type { TemporalSettings } from '../activities/manager/settings.ts';

const minute = 60_000;
const day = 1_440 * minute;

/**
 * Returns the time by which all login files of release 0.1.0 have expired, in milliseconds since 1970. Returns 0 if no such files exist.
 *
 * `caCreatedAt` is when the manager's CA was created, and `renewed` is when the manager's certificate was issued. In a new installation,
 * the two times are less than a minute apart. A gap of 10 minutes or more indicates an upgrade from release 0.1.0, because that upgrade
 * renews the certificate. Login files are valid for at most 30 days, so the result is 31 days after `renewed`.
 */
export function legacyLoginsExpireAt({ caCreatedAt, renewed }: { caCreatedAt: Date; renewed: Date }): number {
  return renewed.getTime() - caCreatedAt.getTime() < 10 * minute ? 0 : renewed.getTime() + 31 * day;
}

/**
 * Accepts plaintext connections, and forwards them to Temporal over TLS with the manager's certificate. Login files of release 0.1.0 need
 * this proxy, because they point to a port without TLS. Listens on `port` at all addresses of this machine.
 */
export function serveLegacyLoginProxy({ address, tls }: TemporalSettings, port: number): Server {
  const [host = '', temporalPort] = address.split(/:(?=\d+$)/u);
  const read = (file: string | undefined) => (file === undefined ? undefined : readFileSync(file));
  const tlsOptions = {
    host,
    port: Number(temporalPort),
    ca: read(tls?.ca_file),
    cert: read(tls?.cert_file),
    key: read(tls?.key_file),
    ALPNProtocols: ['h2'],
    ...(isIP(host) === 0 && { servername: host }),
  };
  return createServer((client) => {
    // Either side may disconnect at any time. The pipeline then closes the other side.
    pipeline(client, connect(tlsOptions), client, () => undefined);
  }).listen(port);
}
