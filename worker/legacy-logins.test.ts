import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createServer } from 'node:tls';
import { expect, test } from 'vitest';
import { createAuthority } from '../test/fixtures/etcd-certificates.ts';
import { serveLegacyLoginProxy, legacyLoginsExpireAt } from './legacy-logins.ts';

const caCreatedAt = new Date('2026-01-01T00:00:00Z');

test('login files of release 0.1.0 work for 31 days after the manager is upgraded, and never on a new installation', () => {
  expect(legacyLoginsExpireAt({ caCreatedAt, renewed: new Date('2026-01-01T00:00:30Z') })).toBe(0);
  const end = legacyLoginsExpireAt({ caCreatedAt, renewed: new Date('2026-02-01T00:00:00Z') });
  expect(new Date(end).toISOString()).toBe('2026-03-04T00:00:00.000Z');
});

test('the proxy forwards a client without TLS to Temporal, and presents the manager’s certificate', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'cke-former-logins-'));
  const authority = await createAuthority(directory);
  await authority.issue({ name: 'temporal', commonName: 'temporal', addresses: ['127.0.0.1'] });
  await authority.issue({ name: 'client', commonName: 'client', addresses: [] });
  const { ca, certificate: cert, privateKey: key } = authority.credentials('temporal');
  const temporal = createServer({ ca, cert, key, requestCert: true, ALPNProtocols: ['h2'] }, (socket) => {
    socket.once('data', (request: Buffer) => {
      socket.end([request.toString(), socket.getPeerCertificate().subject.CN, socket.alpnProtocol].join(', '));
    });
  }).listen(0, '127.0.0.1');
  await once(temporal, 'listening');
  const [ca_file, cert_file, key_file] = ['ca.crt', 'client.crt', 'client.key'].map((name) => authority.file(name));
  const tls = { ca_file, cert_file, key_file };
  const { port } = temporal.address() as AddressInfo;
  const proxy = serveLegacyLoginProxy({ address: `127.0.0.1:${port}`, namespace: 'cke', tls }, 0);
  await once(proxy, 'listening');
  const client = connect((proxy.address() as AddressInfo).port, '127.0.0.1');
  client.write('hello');
  expect(await text(client)).toBe('hello, client, h2');
  proxy.close();
  temporal.close();
  rmSync(directory, { recursive: true });
});
