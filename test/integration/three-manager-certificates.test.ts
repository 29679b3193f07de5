import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { tryRun } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { makeThreeManagerCertificates } from '../fixtures/certificates-of-three.ts';
import { createAuthority } from '../fixtures/etcd-certificates.ts';
import { TestMember } from '../fixtures/etcd-member.ts';

interface Services {
  etcd: { command: string[] };
  temporal: { environment: { TEMPORAL_TLS_SERVER_CA_CERT: string; TEMPORAL_TLS_CLIENT1_CA_CERT: string } };
}

const compose = readFileSync(new URL('../../deploy/three/docker-compose.yml', import.meta.url), 'utf8');
const { services } = parse(compose) as { services: Services };
/** The name of each program's certificate directory. etcdctl uses `etcd`, Patroni `postgres`, and the Temporal worker `manager`. */
const programs = ['etcd', 'vault', 'postgres', 'temporal', 'manager'];
const directory = mkdtempSync(join(tmpdir(), 'cke-three-'));
const file = (program: string, name: string) => join(directory, program, name);
let etcd: TestMember;

/** Whether etcd accepts a client that presents this program's certificate. */
function isAccepted(program: string): Promise<boolean> {
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((name) => readFileSync(file(program, name), 'utf8'));
  return new Promise((resolve) => {
    const options = { ca, cert, key, servername: 'manager', agent: false, timeout: 2_000 };
    const request = get(`${etcd.clientUrl}/health`, options, (response) =>
      resolve(response.resume().statusCode === 200),
    );
    request.on('timeout', () => request.destroy());
    request.on('error', () => resolve(false));
  });
}

beforeAll(async () => {
  await makeThreeManagerCertificates(directory);
  const tools = await resolveTools(['etcd'], silentProgress());
  const authority = await createAuthority(directory);
  etcd = new TestMember({ name: 'manager-1', address: '127.0.53.1', directory, binary: tools('etcd'), authority });
  // The compose file's TLS flags override TestMember's own, because etcd uses the last value of a repeated flag.
  const flags = services.etcd.command.filter((flag) => flag.includes('/tls/'));
  await etcd.launch([
    ...flags.map((flag) => flag.replace('/tls/', `${file('etcd', '')}/`)),
    `--initial-advertise-peer-urls=${etcd.peerUrl}`,
    `--initial-cluster=manager-1=${etcd.peerUrl}`,
  ]);
  await vi.waitFor(async () => expect(await isAccepted('etcd')).toBe(true), { timeout: 30_000, interval: 200 });
});
afterAll(async () => {
  await etcd?.end('SIGKILL');
  rmSync(directory, { recursive: true });
});

test('with three manager machines, the management etcd accepts only the certificates of the worker, Patroni and etcdctl', async () => {
  const accepted = await Promise.all(programs.map(isAccepted));
  expect(programs.filter((_, index) => accepted[index])).toEqual(['etcd', 'postgres', 'manager']);
});

test('with three manager machines, Temporal accepts only the certificates of the worker and of Temporal’s own services', async () => {
  const { TEMPORAL_TLS_SERVER_CA_CERT: serverCa, TEMPORAL_TLS_CLIENT1_CA_CERT: clientCa } =
    services.temporal.environment;
  for (const trustedCa of [serverCa, clientCa]) {
    const verify = ['verify', '-partial_chain', '-trusted', trustedCa.replace('/tls/', `${file('temporal', '')}/`)];
    const codes = await Promise.all(
      programs
        .map((program) => file(program, 'tls.crt'))
        .map((chain) => tryRun('openssl', [...verify, '-untrusted', chain, chain])),
    );
    expect(programs.filter((_, index) => codes[index]?.code === 0)).toEqual(['temporal', 'manager']);
  }
});
