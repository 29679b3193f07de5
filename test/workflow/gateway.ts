import { once } from 'node:events';
import { connect, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { Client, Connection } from '@temporalio/client';
import { inject } from 'vitest';
import { serveTemporalGateway, type GatewayOptions } from '../../worker/temporal-gateway.ts';
import type { TestAuthority } from '../fixtures/etcd-certificates.ts';

export interface TestGateway {
  address: string;
  /** Connects to the gateway with a client certificate whose common name is `person`. */
  clientOf(person: string): Promise<Client>;
  close(): Promise<void>;
}

/**
 * Starts the gateway in front of the test's Temporal server. As in docker-compose.yml, Temporal accepts only clients with a
 * certificate.
 */
export async function startGateway(authority: TestAuthority, roleOf: GatewayOptions['roleOf']): Promise<TestGateway> {
  await authority.issue({ name: 'temporal', commonName: 'temporal', addresses: ['127.0.0.1'] });
  await authority.issue({ name: 'manager', commonName: 'manager', addresses: [] });
  const serverCredentials = authority.credentials('temporal');
  const tls = { ca: serverCredentials.ca, cert: serverCredentials.certificate, key: serverCredentials.privateKey };
  const tlsProxy = createServer(
    { ...tls, requestCert: true, rejectUnauthorized: true, ALPNProtocols: ['h2'] },
    (socket) => {
      const [host = '', port] = inject('temporalAddress').split(':');
      pipeline(socket, connect(Number(port), host), socket, () => undefined);
    },
  ).listen(0, '127.0.0.1');
  await once(tlsProxy, 'listening');
  const { port } = tlsProxy.address() as AddressInfo;
  const temporal = { address: `127.0.0.1:${port}`, ...authority.credentials('manager') };
  const gateway = await serveTemporalGateway({
    address: '127.0.0.1:0',
    serverCredentials,
    temporal,
    roleOf,
  });
  const address = `127.0.0.1:${gateway.port}`;
  const connections: Connection[] = [];
  return {
    address,
    async clientOf(person) {
      await authority.issue({ name: person, commonName: person, addresses: [] });
      const { ca, certificate: crt, privateKey: key } = authority.credentials(person);
      const clientCertPair = { crt: Buffer.from(crt), key: Buffer.from(key) };
      const options = { serverRootCACertificate: Buffer.from(ca), clientCertPair };
      const connection = await Connection.connect({ address, tls: options });
      connections.push(connection);
      return new Client({ connection });
    },
    async close() {
      await Promise.all(connections.map((one) => one.close()));
      gateway.close();
      tlsProxy.close();
    },
  };
}
