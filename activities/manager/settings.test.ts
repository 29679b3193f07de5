import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CkeError, describeComplaint } from '../../cluster/errors.ts';
import { loadSettings } from './settings.ts';

let directory = '';
beforeAll(() => (directory = mkdtempSync(join(tmpdir(), 'settings-'))));
afterAll(() => rmSync(directory, { recursive: true }));

const validSettings = `
temporal: { address: 127.0.0.1:7233 }
etcd: { endpoints: ['https://10.0.0.5:2379'], ca_file: tls/ca.crt, cert_file: tls/client.crt, key_file: /keys/client.key }
vault: { address: 'https://10.0.0.5:8200', ca_file: tls/ca.crt }
credentials_directory: credentials
`;

function load(text: string) {
  const path = join(directory, 'cke.yaml');
  writeFileSync(path, text);
  return loadSettings(path);
}

function errorTextOf(text: string): string {
  const path = join(directory, 'cke.yaml');
  writeFileSync(path, text);
  return errorTextOfFile(path);
}

function errorTextOfFile(path: string): string {
  try {
    loadSettings(path);
  } catch (error) {
    if (error instanceof CkeError) return describeComplaint(error.complaint);
    throw error;
  }
  return 'no error';
}

describe('valid settings', () => {
  test('file paths are relative to the settings file, one Vault address becomes a list', () => {
    expect(load(validSettings)).toEqual({
      temporal: { address: '127.0.0.1:7233', namespace: 'default' },
      etcd: {
        endpoints: ['https://10.0.0.5:2379'],
        ca_file: join(directory, 'tls/ca.crt'),
        cert_file: join(directory, 'tls/client.crt'),
        key_file: '/keys/client.key',
      },
      vault: { addresses: ['https://10.0.0.5:8200'], ca_file: join(directory, 'tls/ca.crt') },
      credentials_directory: join(directory, 'credentials'),
    });
  });
});

describe('invalid settings are refused with a specific message', () => {
  test.each<[string, string, RegExp]>([
    [
      'a misspelt key',
      validSettings.replace('ca_file: tls/ca.crt, cert', 'cafile: tls/ca.crt, cert'),
      /did you mean ca_file\?/u,
    ],
    [
      'a missing section',
      validSettings.replace(/credentials_directory.*/u, ''),
      /\/credentials_directory: is missing/u,
    ],
    [
      'etcd in clear text',
      validSettings.replace('https://10.0.0.5:2379', 'http://10.0.0.5:2379'),
      /\/etcd\/endpoints\/0: want an https/u,
    ],
    [
      'a Vault address that is not a URL',
      validSettings.replace('https://10.0.0.5:8200', 'vault'),
      /\/vault\/address: want an https/u,
    ],
    [
      'an address without port',
      validSettings.replace('127.0.0.1:7233', 'temporal'),
      /\/temporal\/address: want host:port/u,
    ],
    [
      'a port that is out of range',
      validSettings.replace('7233', '99999'),
      /\/temporal\/address: want a port up to 65535/u,
    ],
    [
      'both vault.address and vault.addresses',
      validSettings.replace("address: 'https", "addresses: ['https://v:1'], address: 'https"),
      /but not both/u,
    ],
    ['an alias without an anchor', 'temporal: *x', /put quotes around a value that begins with \*/u],
    ['not YAML', 'temporal: [', /the settings file has/u],
    [
      'a Kubernetes manifest',
      'kind: Deployment\n---\nkind: Service\n',
      /got {4}several YAML documents, want one: is this the settings file\?\n/u,
    ],
    ['an empty file', '', /\/temporal: is missing/u],
  ])('%s', (_, text, wanted) => {
    expect(errorTextOf(text)).toMatch(wanted);
  });

  test('all problems are reported at once', () => {
    expect(errorTextOf('temporal: { address: x }\nvault: {}\n')).toMatch(/has 4 problems/u);
  });

  test('an explicitly named file that does not exist', () => {
    const path = join(directory, 'absent.yaml');
    const expected =
      /absent\.yaml: .* cannot be read[^]*got +there is no such file\n[^]*fix +name the settings file with --config/u;
    expect(errorTextOfFile(path)).toMatch(expected);
  });

  test.skipIf(existsSync('/etc/cke/cke.yaml'))(
    'if the default file is missing, the first suggested fix is to log in',
    () => {
      expect(errorTextOfFile('/etc/cke/cke.yaml')).toMatch(/fix +cke-client login FILE/u);
    },
  );
});

test('a cluster.yaml given as settings is recognised as a cluster declaration', () => {
  expect(errorTextOf('name: prod\nnodes: []')).toContain('declares a cluster');
});
