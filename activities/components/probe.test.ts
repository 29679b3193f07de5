import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { ports } from '../../cluster/components/endpoint.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { createAuthority, type TestAuthority } from '../../test/fixtures/etcd-certificates.ts';
import { startSshd, type LoginBehaviour } from '../../test/fixtures/sshd.ts';
import { createNodes } from '../nodes/nodes.ts';
import { nodeTarget } from '../nodes/target.ts';
import { probeComponent } from './probe.ts';
import { newSshKey } from '../access/vault/ssh-keys.ts';

const declaration = accepted(document({ defaults: 'defaults: 2' }));
const [node] = declaration.nodes;
const cleanups: (() => unknown)[] = [];
const directory = mkdtempSync(join(tmpdir(), 'cke-probe-'));
let authority: TestAuthority;

beforeAll(async () => {
  authority = await createAuthority(directory);
  await authority.issue({ name: 'own', commonName: 'scheduler', addresses: [node!.address] });
  await authority.issue({ name: 'other', commonName: 'scheduler', addresses: ['10.0.0.99'] });
});
afterAll(() => rmSync(directory, { recursive: true }));

afterEach(async () => {
  for (const close of cleanups.splice(0).toReversed()) await close();
});

interface Scenario {
  /** How the node's sshd treats the login. */
  loginBehaviour?: LoginBehaviour;
  /** The HTTP status. If it is omitted, nothing listens on the port. */
  status?: number;
  /** The certificate that the component serves: its node's or another node's. Omitted for a kubelet, whose health port uses HTTP. */
  certificate?: 'own' | 'other';
}

/** Probes a fake component whose health port listens on the node's loopback interface, and returns the reported health. */
async function healthOf(
  component: 'kubelet' | 'kube-scheduler',
  { loginBehaviour = 'accepts', status, certificate }: Scenario,
) {
  const sshd = await startSshd(loginBehaviour);
  const nodes = createNodes({
    privateKey: async () => newSshKey('test'),
    hostKeys: { get: async () => undefined, pin: async (_cluster, _address, line) => line },
  });
  cleanups.push(sshd.close, () => nodes.close());
  const { ca, certificate: cert, privateKey: key } = authority.credentials(certificate ?? 'own');
  const server = certificate === undefined ? createServer() : createTlsServer({ cert, key });
  server.on('request', (_request, response) => response.writeHead(status ?? 200).end('ok'));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  if (status === undefined) server.close();
  else cleanups.push(() => server.close());
  const target = { ...nodeTarget(declaration, node!), address: '127.0.0.1', port: sshd.port };
  const requestedPorts: number[] = [];
  const openLocalPort = (wanted: number) => {
    requestedPorts.push(wanted);
    return nodes.openLocalPort(target, port);
  };
  const health = await probeComponent({ declaration, node: node!, component, ca, openLocalPort });
  expect(requestedPorts).toEqual([component === 'kubelet' ? ports.kubeletHealth : ports.scheduler]);
  return health;
}

test.each([
  ['is healthy', { status: 200 }, { state: 'healthy' }],
  ['is unhealthy', { status: 500 }, { state: 'unhealthy', because: '/healthz answers 500' }],
  ['does not listen yet', {}, { state: 'unhealthy', because: 'nothing listens on port 10248 yet' }],
  ['counts as healthy if sshd forwards no ports', { loginBehaviour: 'accepts, without ports' }, { state: 'healthy' }],
] as const)('a probe through the node’s loopback interface: the kubelet %s', async (_, input, expected) => {
  expect(await healthOf('kubelet', input)).toEqual(expected);
});

test.each([
  ['is healthy', { status: 200, certificate: 'own' }, { state: 'healthy' }],
  ['is unhealthy', { status: 500, certificate: 'own' }, { state: 'unhealthy', because: '/healthz answers 500' }],
  [
    'has the certificate of another node',
    { status: 200, certificate: 'other' },
    { because: 'port 10259: ERR_TLS_CERT_ALTNAME_INVALID' },
  ],
] as const)('a probe through the node’s loopback interface: the scheduler %s', async (_, input, expected) => {
  expect(await healthOf('kube-scheduler', input)).toMatchObject(expected);
});
