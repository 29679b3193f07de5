import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { env, execPath } from 'node:process';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { stringify } from 'yaml';
import { tryRun, run } from '../../lab/command.ts';
import { repository } from '../../lab/state.ts';
import program from '../../package.json' with { type: 'json' };
import { createAuthority } from '../fixtures/etcd-certificates.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-packages-'));

beforeAll(async () => {
  await run('npm', ['run', 'packages'], { cwd: repository, env });
  await Promise.all(['cke-client', 'cke-temporal'].map(unpack));
}, 600_000);
afterAll(() => rmSync(directory, { recursive: true }));

const modulesOf = (name: string) => join(directory, name, 'node_modules');
const manifestOf = (name: string) => JSON.parse(readFileSync(join(modulesOf(name), name, 'package.json'), 'utf8'));
const commandOf = (name: string, command: string) => join(modulesOf(name), name, manifestOf(name).bin[command]);

/**
 * Unpacks a package as npm does: below node_modules, where Node.js does not strip types. Only the package's declared dependencies are
 * linked beside it.
 */
async function unpack(name: string): Promise<void> {
  const modules = modulesOf(name);
  mkdirSync(join(modules, name), { recursive: true });
  const tarball = join(repository, 'dist', `${name}-${program.version}.tgz`);
  await run('tar', ['-xzf', tarball, '-C', join(modules, name), '--strip-components=1']);
  for (const dependency of Object.keys(manifestOf(name).dependencies)) {
    mkdirSync(dirname(join(modules, dependency)), { recursive: true });
    symlinkSync(join(repository, 'node_modules', dependency), join(modules, dependency));
  }
}

const runClient = (name: string, ...args: string[]) => tryRun(execPath, [commandOf(name, 'cke-client'), ...args]);

test.each(['cke-client', 'cke-temporal'])('%s: cke-client runs', async (name) => {
  const validation = await runClient(name, 'validate', join(repository, 'examples', 'production.yaml'));
  expect(validation).toMatchObject({
    code: 0,
    stderr: '',
    stdout: expect.stringContaining('valid: cluster production'),
  });
  expect(await runClient(name, 'versions')).toMatchObject({ code: 0, stderr: '' });
});

test('cke-client does not depend on packages that only the worker needs', () => {
  const { dependencies } = manifestOf('cke-client');
  expect(Object.keys(dependencies)).not.toContain('@temporalio/worker');
  expect(program.dependencies).toMatchObject(dependencies);
});

test('cke-temporal: cke-worker starts polling with prebundled workflow code', async () => {
  const authority = await createAuthority(directory);
  await authority.issue({ name: 'client', commonName: 'cke', addresses: [] });
  const settings = join(directory, 'cke.yaml');
  writeFileSync(
    settings,
    stringify({
      temporal: { address: inject('temporalAddress'), namespace: 'default' },
      etcd: {
        endpoints: ['https://127.0.0.1:1'],
        ca_file: 'ca.crt',
        cert_file: 'client.crt',
        key_file: 'client.key',
      },
      vault: { address: 'https://127.0.0.1:1' },
      credentials_directory: 'credentials',
    }),
  );
  const worker = spawn(execPath, [commandOf('cke-temporal', 'cke-worker')], {
    // Bundling needs a temporary directory. TMPDIR does not exist, so the worker can start only with the prebuilt bundle.
    env: { CKE_CONFIG: settings, TMPDIR: join(directory, 'missing') },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr] = [text(worker.stdout), text(worker.stderr)];
  await Promise.race([once(worker.stdout, 'data'), once(worker, 'exit')]);
  worker.kill('SIGTERM');
  expect(await stdout, await stderr).toContain('worker: polling');
});

test('cke-client reports an error if the Node.js version is older than package.json requires', async () => {
  const manifest = { ...manifestOf('cke-client'), engines: { node: '>=99' } };
  writeFileSync(join(modulesOf('cke-client'), 'cke-client', 'package.json'), JSON.stringify(manifest));
  const result = await runClient('cke-client', 'versions');
  expect(result).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('want  Node.js >=99') });
});
