import type { IncomingMessage } from 'node:http';
import { Agent } from 'node:https';
import { PassThrough } from 'node:stream';
import { expect, test, vi } from 'vitest';
import { openResponse } from '../http.ts';
import { fetchKmsKeyId, newestHash } from './kms-key-id.ts';

vi.mock('../http.ts');

test('a response that breaks off leaves the key id unknown, and does not crash the worker', async () => {
  const response = Object.assign(new PassThrough(), { statusCode: 200 });
  vi.mocked(openResponse).mockResolvedValue(response as unknown as IncomingMessage);
  const credentials = { ca: '', certificate: '', privateKey: '' };
  const keyId = fetchKmsKeyId({ address: '127.0.0.1', credentials, agent: new Agent() });
  await Promise.resolve();
  expect(() => response.emit('error', new Error('aborted'))).not.toThrow();
  expect(await keyId).toEqual({ state: 'unknown', because: 'aborted' });
});

const metricLine = (hash: string, time: string, provider = 'vault'): string =>
  `apiserver_envelope_encryption_key_id_hash_status_last_timestamp_seconds{apiserver_id_hash="sha256:aa",key_id_hash="sha256:${hash}",provider_name="${provider}"} ${time}`;

test.each<[what: string, lines: string[], expected: string]>([
  ['no lines', [], ''],
  ['one key id', [metricLine('01', '1.7e+09')], 'sha256:01'],
  ['an older and a newer key id', [metricLine('01', '1.7642511e+09'), metricLine('02', '1.7642512e+09')], 'sha256:02'],
  [
    'the newer key id listed first',
    [metricLine('02', '1.7642512e+09'), metricLine('01', '1.7642511e+09')],
    'sha256:02',
  ],
  ['a newer key id from another plugin', [metricLine('01', '1'), metricLine('02', '2', 'other')], 'sha256:01'],
  ['only unrelated lines', ['# HELP', 'x 1', 'y{z="1"} 2'], ''],
])('the hash of the KMS plugin’s newest key id is read from metrics that contain %s', (_, lines, expected) => {
  expect(newestHash(lines)).toBe(expected);
});
