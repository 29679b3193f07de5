import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, test } from 'vitest';
import { startHangingTemporal } from '../test/fixtures/hanging-temporal.ts';
import { connectTemporal } from './temporal.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-worker-start-'));
afterAll(() => rmSync(directory, { recursive: true }));

test.each(['main.ts', 'logins.ts', 'gateways.ts'])(
  '%s exits when it cannot read its certificates, so that it is restarted',
  async (program) => {
    const temporal = await startHangingTemporal();
    const settings = join(directory, 'cke.yaml');
    const etcd = { endpoints: ['https://127.0.0.1:1'], ca_file: 'missing.crt', cert_file: 'c', key_file: 'k' };
    const vault = { address: 'https://127.0.0.1:1' };
    const config = { temporal: { address: temporal.address }, etcd, vault, credentials_directory: 'd' };
    writeFileSync(settings, JSON.stringify(config));
    const worker = spawn(execPath, [fileURLToPath(new URL(program, import.meta.url))], {
      env: { ...env, CKE_CONFIG: settings },
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const [stderr, [code]] = await Promise.all([text(worker.stderr), once(worker, 'exit')]);
    temporal.stop();
    expect(stderr).toContain('missing.crt');
    expect(code).toBe(1);
  },
  300_000,
);

test('a missing certificate for Temporal is reported as a settings error, not as a server outage', async () => {
  const settings = { address: '127.0.0.1:1', namespace: 'default', tls: { ca_file: 'missing.crt' } };
  await expect(connectTemporal(settings)).rejects.toMatchObject({
    complaint: { code: 'SettingsInvalid', fix: expect.stringContaining('temporal.tls.ca_file') },
  });
});
