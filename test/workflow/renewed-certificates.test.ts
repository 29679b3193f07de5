import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { Connection } from '@temporalio/client';
import { msToTs } from '@temporalio/common/lib/time';
import { afterAll, expect, inject, test } from 'vitest';
import { createAuthority } from '../fixtures/etcd-certificates.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-renewed-worker-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** This test has its own namespace, so that its worker does not take the tasks of other tests. */
const namespace = 'renewed';

test('a worker exits with code 1 when its certificate is renewed, so that it is restarted', async () => {
  const authority = await createAuthority(directory);
  const workerCertificate = { name: 'worker', commonName: 'worker', addresses: [] };
  await authority.issue(workerCertificate);
  const address = inject('temporalAddress');
  const connection = await Connection.connect({ address });
  const workflowExecutionRetentionPeriod = msToTs('1 day');
  await connection.workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod });
  const [ca_file, cert_file, key_file] = ['ca.crt', 'worker.crt', 'worker.key'].map((name) => authority.file(name));
  const settings = {
    temporal: { address, namespace },
    etcd: { endpoints: ['https://127.0.0.1:1'], ca_file, cert_file, key_file },
    vault: { address: 'https://127.0.0.1:1', ca_file },
    credentials_directory: directory,
  };
  writeFileSync(join(directory, 'cke.yaml'), JSON.stringify(settings));

  const program = fileURLToPath(new URL('../../worker/main.ts', import.meta.url));
  const worker = spawn(execPath, [program], {
    env: { ...env, CKE_CONFIG: join(directory, 'cke.yaml'), CKE_WORKFLOW_BUNDLE: inject('workflowBundle') },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const exited = once(worker, 'exit');
  const stderr = text(worker.stderr);
  const polling = (async () => {
    for await (const chunk of worker.stdout) if (String(chunk).includes('worker: polling')) return 'polling';
    return stderr;
  })();
  expect(await polling).toBe('polling');
  await authority.issue(workerCertificate);
  expect(await exited).toEqual([1, null]);
  expect(await stderr).toContain('worker.crt has a new certificate');
  await connection.close();
});
