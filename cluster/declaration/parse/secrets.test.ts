import { expect, test } from 'vitest';
import { kindOfSecretIn } from './secrets.ts';

const lines = [
  'MIIBjjCCATOgAwIBAgIUQ5tIXu9lETPYNBoPKFJ28BRZrYAwCgYIKoZIzj0EAwIw',
  'HDEaMBgGA1UEAwwRYSBDQSBvZiB0aGUgdGVzdHMwHhcNMjYxMTI4MDAyMjUyWhcN',
];
const certificate = ['-----BEGIN CERTIFICATE-----', ...lines, '-----END CERTIFICATE-----', ''].join('\n');

test.each([
  ['a certificate', certificate, undefined],
  ['two certificates', certificate + certificate, undefined],
  ['the body of a certificate without its BEGIN and END lines', lines.join('\n'), 'a long random text'],
  ['a certificate followed by random text', `${certificate}${lines[0]}`, 'a long random text'],
  ['a long path', '/opt/Machines7/Tools-of-QA/check-BMC_Power9x', undefined],
  ['a secret in a path', `/run/${lines[0]}/check`, 'a long random text'],
  ['random text that begins with a slash', `/${lines[0]}`, 'a long random text'],
  ['a certificate with a key', `${certificate}-----BEGIN EC PRIVATE KEY-----`, 'a private key'],
])('%s: does it hold a secret?', (_, text, expected) => {
  expect(kindOfSecretIn(text)).toBe(expected);
});
