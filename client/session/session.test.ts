import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { explainFailure } from '../cli/failure.ts';
import { inSession } from './session.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-session-'));
afterAll(() => rmSync(directory, { recursive: true }));

const pemBlock = (kind: string) => `-----BEGIN ${kind}-----\nplanted\n-----END ${kind}-----\n`;
const validFiles = {
  'ca.crt': pemBlock('CERTIFICATE'),
  'client.crt': pemBlock('CERTIFICATE'),
  'client.key': pemBlock('EC PRIVATE KEY'),
};

/** Returns the error that a command prints when it connects to the management etcd with these TLS files. */
async function errorFor(files: Record<string, string>): Promise<string> {
  for (const [name, text] of Object.entries({ ...validFiles, ...files })) writeFileSync(join(directory, name), text);
  const etcd = {
    endpoints: ['https://127.0.0.1:1'],
    ca_file: 'ca.crt',
    cert_file: 'client.crt',
    key_file: 'client.key',
  };
  const vault = { address: 'https://127.0.0.1:1' };
  const config = join(directory, 'cke.yaml');
  writeFileSync(
    config,
    JSON.stringify({ temporal: { address: '127.0.0.1:1' }, etcd, vault, credentials_directory: 'c' }),
  );
  return inSession({ config }, async (session) => void session.store()).then(() => 'nothing is wrong', explainFailure);
}

test.each([
  ['client.crt', pemBlock('PRIVATE KEY'), /etcd\.cert_file .* without a certificate[^]*got +private key\n/],
  ['client.key', pemBlock('CERTIFICATE'), /etcd\.key_file .* without a private key[^]*got +certificate\n/],
  ['client.key', '', /etcd\.key_file [^]*got +an empty file\n/],
  ['ca.crt', 'planted', /etcd\.ca_file [^]*got +no PEM file\n/],
])(
  '%s containing %j is refused before etcd is contacted, and the error names the setting and the file',
  async (name, text, expected) => {
    const error = await errorFor({ [name]: text });
    expect(error).toMatch(expected);
    expect(error).toContain(join(directory, name));
    expect(error).not.toContain('planted');
  },
);
