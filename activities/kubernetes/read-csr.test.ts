import { describe, expect, test } from 'vitest';
import { makeCsr as csr } from '../../test/fixtures/csr.ts';
import { readCsr } from './read-csr.ts';

describe('parsing a certificate signing request', () => {
  test('reads the subject of a user in two groups', () => {
    const { publicKey, ...read } = readCsr(csr('/C=JP/O=viewers/O=Entwicklung Köln/OU=a/OU=b/CN=alice'));
    expect(read).toEqual({
      commonName: 'alice',
      organizations: ['viewers', 'Entwicklung Köln'],
      details: { country: ['JP'], ou: ['a', 'b'] },
      dnsNames: [],
      ipAddresses: [],
      emailAddresses: [],
      uris: [],
    });
    expect(publicKey.asymmetricKeyType).toBe('ec');
  });

  test('reads every kind of subject alternative name, and ignores other extensions', () => {
    const names = 'DNS:node-1,DNS:node-1.lan,IP:10.0.0.11,IP:2001:db8::1,email:a@b.c,URI:spiffe://x/y';
    const extensions = ['-addext', 'keyUsage=critical,keyCertSign', '-addext', `subjectAltName=critical,${names}`];
    expect(readCsr(csr('/CN=x', ...extensions))).toMatchObject({
      dnsNames: ['node-1', 'node-1.lan'],
      ipAddresses: ['10.0.0.11', '2001:db8::1'],
      emailAddresses: ['a@b.c'],
      uris: ['spiffe://x/y'],
    });
  });

  test('accepts an empty subject', () => {
    expect(readCsr(csr('/'))).toMatchObject({ commonName: '', organizations: [], details: {} });
  });

  test.each([
    ['an empty string', ''],
    ['a certificate', '-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n'],
    ['half of a request', csr('/CN=x').replace(/(?<=^.{120})[^-]+/s, '\n')],
  ])('rejects %s', (_what, pem) => {
    expect(() => readCsr(pem)).toThrow(/cut off|not a PEM block|outside|range/u);
  });
});
