import { expect, test } from 'vitest';
import { newestHash } from './kms-key-id.ts';

const line = (hash: string, time: string, provider = 'vault'): string =>
  `apiserver_envelope_encryption_key_id_hash_status_last_timestamp_seconds{apiserver_id_hash="sha256:aa",key_id_hash="sha256:${hash}",provider_name="${provider}"} ${time}`;

test.each<[what: string, lines: string[], expected: string]>([
  ['no lines', [], ''],
  ['one key id', [line('01', '1.7e+09')], 'sha256:01'],
  ['an older and a newer key id', [line('01', '1.7642511e+09'), line('02', '1.7642512e+09')], 'sha256:02'],
  ['the newer key id listed first', [line('02', '1.7642512e+09'), line('01', '1.7642511e+09')], 'sha256:02'],
  ['a newer key id from another plugin', [line('01', '1'), line('02', '2', 'other')], 'sha256:01'],
  ['only unrelated lines', ['# HELP', 'x 1', 'y{z="1"} 2'], ''],
])('the KMS plugin’s newest key id hash is read from metrics with %s', (_, lines, expected) => {
  expect(newestHash(lines)).toBe(expected);
});
