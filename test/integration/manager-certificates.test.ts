import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { Registry } from 'prom-client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadSettings } from '../../activities/manager/settings.ts';
import { tryRun } from '../../lab/command.ts';
import { registerManagerCertificateGauge } from '../../worker/certificate-gauges.ts';
import { startTestEtcd, type TestEtcd } from '../fixtures/etcd-cluster.ts';

// The certificates of the test's etcd expire after two days.

const directory = mkdtempSync(join(tmpdir(), 'cke-manager-certificates-'));
const config = join(directory, 'cke.yaml');
let etcd: TestEtcd;

beforeAll(async () => {
  etcd = await startTestEtcd(1);
  const [ca_file, cert_file, key_file] = ['ca.crt', 'root.crt', 'root.key'].map((name) => etcd.authority.file(name));
  const settings = {
    temporal: { address: '127.0.0.1:1' },
    etcd: { endpoints: [etcd.member('m1').clientUrl], ca_file, cert_file, key_file },
    vault: { address: 'https://127.0.0.1:1', ca_file },
    credentials_directory: directory,
  };
  writeFileSync(config, JSON.stringify(settings));
});
afterAll(async () => {
  rmSync(directory, { recursive: true });
  await etcd?.down();
});

test('doctor warns before a certificate of the manager expires', async () => {
  const main = new URL('../../client/main.ts', import.meta.url).pathname;
  const { stdout } = await tryRun(execPath, [main, 'doctor', '--config', config], { env });
  expect(stdout).toMatch(
    /certificates +the certificate of .* ends on \d{4}-\d\d-\d\d\n +fix +renew it on the manager/u,
  );
});

test('a metric reports when the certificates of the worker and of the management etcd expire', async () => {
  const registry = new Registry();
  registerManagerCertificateGauge(registry, loadSettings(config));
  const text = await registry.metrics();
  const { host } = new URL(etcd.member('m1').clientUrl);
  for (const owner of ['the worker', `the management etcd at ${host}`]) {
    const [, end = ''] = text.split(`cke_manager_certificate_expiry_timestamp_seconds{owner="${owner}"} `);
    expect((Number.parseFloat(end) - Date.now() / 1000) / 86_400, owner).toBeCloseTo(2, 1);
  }
});
