import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { document } from '../cluster/declaration/testing/minimal.ts';
import { explainFailure } from './cli/failure.ts';
import { program } from './program.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-wrong-arguments-'));
const missing = join(directory, 'missing');

let stderrText = '';

/**
 * The settings point to missing certificates and closed ports.
 * A command that tries to contact a server therefore fails with a different error than the test expects.
 */
beforeAll(() => {
  const etcd = { endpoints: ['https://127.0.0.1:1'], ca_file: 'a', cert_file: 'b', key_file: 'c' };
  const vault = { address: 'https://127.0.0.1:1', ca_file: 'd' };
  const settings = { temporal: { address: '127.0.0.1:1' }, etcd, vault, credentials_directory: 'e' };
  writeFileSync(join(directory, 'cke.yaml'), JSON.stringify(settings));
  writeFileSync(join(directory, 'notes.md'), '# Notes\n\nA: b: c\n- [x\n');
  vi.stubEnv('CKE_CONFIG', join(directory, 'cke.yaml'));
  vi.stubEnv('VAULT_TOKEN', 'fake-token');
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((stderrText += String(part))));
});
afterAll(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

test.each<[string[], RegExp]>([
  [['apply'], /needs a declaration or a saved plan/],
  [['apply', missing], /missing: cannot be read/],
  [['apply', join(directory, 'notes.md')], /no-declaration/],
  [['validate', missing], /got +there is no such file\n[^]*cke-client new/],
  [['validate', directory], /got +this is a folder\n/],
  [['validate', join(directory, 'notes.md', 'a.yaml')], /got +a part of the path is a file/],
  [['login'], /e\.g\. login\.cke/],
  [['login', missing], /got +there is no such file\n/],
  [['init', 'prod', '--ssh-key', directory], /got +this is a folder\n/],
  [
    [
      'new',
      join(missing, 'a.yaml'),
      '--name',
      'a',
      '--control-planes',
      '10.0.0.1',
      '--workers',
      '10.0.0.2',
      '--ssh-user',
      'a',
    ],
    /got +there is no such folder\n/,
  ],
  [['apply', '--plan', missing], /cannot be read as a saved plan[^]*got +there is no such file\n/],
  [['approve', '3f9c'], /first 8 digits/],
  [['reject', 'the-first-one', '--reason', 'x'], /first 8 digits/],
  [['certificates', 'rotate', '--kind', 'x'], /Allowed choices/],
  [['certificates', 'rotate-ca', 'x'], /Allowed choices/],
  [['etcd', 'restore', 'snapshot.db'], /want machine:\/path/],
  [['etcd', 'restore', 's3://bucket'], /want machine:\/path or s3:\/\/bucket\/key/],
  [['etcd', 'user', 'add', 'me', '--prefix', '/registry/'], /keys of Kubernetes/],
  [['etcd', 'user', 'add', 'me', '--prefix', '/me/', '--ttl', 'x'], /want a duration/],
  [['history', '--limit', '0'], /want a whole number/],
  [['images', 'pull', missing], /missing: cannot be read/],
  [['init', 'prod', '--kms-from', 'everywhere'], /want a network/],
  [['init', 'prod', '--kms-from', '10.0.0.0/33'], /want a network/],
  [['init', 'prod', '--ssh-key', missing], /private key cannot be read/],
  [['init', 'Prod_1'], /want {3}up to 63 lower-case letters/],
  [['kubeconfig', '--server', 'the first one'], /want an API server address/],
  [['kubeconfig', '--ttl', 'x'], /want a duration/],
  [['nodes', 'prepare', missing], /missing: cannot be read/],
  [['nodes', 'prepare', 'examples/demo.yaml', '--ssh-key', missing], /private key cannot be read/],
  [['plan', missing], /missing: cannot be read/],
  [['replace', 'cp-1', '--with', 'cp-2'], /want an IP address/],
  [['resource', 'delete', 'deployment'], /needs a kind and a name/],
  [['resource', 'delete', '--file', missing], /missing/],
  [['resource', 'set', missing], /missing/],
  [['ssh', 'accept-host-key', 'cp-1', 'x'], /want SHA256:/],
])('cke-client %j is refused before any server is contacted', async (args, expected) => {
  expect(await outcomeOf(args)).toMatch(expected);
});

describe.each(['apply', 'plan', 'images pull', 'nodes prepare'])('cke-client %s', (command) => {
  const runWithDeclaration = (text: string) => {
    const file = join(directory, 'cluster.yaml');
    writeFileSync(file, text);
    stderrText = '';
    return outcomeOf([...command.split(' '), file]);
  };

  test('refuses an invalid declaration without contacting a server', async () => {
    expect(await runWithDeclaration(document({ x: 'colour: red' }))).toMatch(/\/colour: unknown-field/);
  });

  test('prints a rule violation before it asks the management etcd whether the declaration was already accepted', async () => {
    // Connecting to the management etcd fails, because the certificate files in the settings are missing.
    expect(await runWithDeclaration(document({ service_subnet: 'service_subnet: 10.0.0.0/8' }))).toMatch(
      /file is configured in the settings/,
    );
    expect(stderrText).toMatch(/cluster\.yaml:\d+: \/service_subnet/);
  });
});

const outcomeOf = (args: string[]): Promise<string> =>
  program()
    .parseAsync(args, { from: 'user' })
    .then(() => 'nothing is wrong', explainFailure);
