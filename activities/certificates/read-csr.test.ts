import { fromBER, ObjectIdentifier, OctetString, Primitive, Sequence, Set as AsnSet, type AsnType } from 'asn1js';
import { describe, expect, test } from 'vitest';
import { makeCsr as csr } from '../../test/fixtures/csr.ts';
import { readCsr } from './read-csr.ts';

const derOf = (pem: string) => Buffer.from(pem.replaceAll(/-----.*-----/g, ''), 'base64');
const pemOf = (der: Buffer) =>
  `-----BEGIN CERTIFICATE REQUEST-----\n${der.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`;

const valid = derOf(csr('/CN=alice/O=viewers', '-addext', 'subjectAltName=DNS:node-1,DNS:node-2'));

/** The valid request, with the byte replaced that lies `distance` bytes before `landmark`. */
function damaged(landmark: string | Buffer, distance: number, byte: number): string {
  const der = Buffer.from(valid);
  der[der.indexOf(landmark) - distance] = byte;
  return pemOf(der);
}

/** A request that has one attribute for each entry, and in it one list of extensions for each DNS name. Its signature is not valid. */
function withAttributes(...attributes: string[][]): string {
  const sequence = (...value: AsnType[]) => new Sequence({ value });
  const extensions = (name: string) => {
    const names = sequence(new Primitive({ idBlock: { tagClass: 3, tagNumber: 2 }, valueHex: Buffer.from(name) }));
    return sequence(
      sequence(new ObjectIdentifier({ value: '2.5.29.17' }), new OctetString({ valueHex: names.toBER() })),
    );
  };
  const request = fromBER(valid).result;
  const childrenOf = (element: unknown) => (element as Sequence).valueBlock.value;
  childrenOf(childrenOf(childrenOf(request)[0])[3]).splice(
    0,
    1,
    ...attributes.map((names) =>
      sequence(new ObjectIdentifier({ value: '1.2.840.113549.1.9.14' }), new AsnSet({ value: names.map(extensions) })),
    ),
  );
  return pemOf(Buffer.from(request.toBER()));
}

describe('parsing a certificate signing request', () => {
  test('a text that begins with # is not taken for an encoded value', () => {
    expect(readCsr(csr('/CN=a/O=dev/OU=#dev')).organizations).toEqual(['dev']);
  });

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

  test('reads the names in every attribute', () => {
    expect(readCsr(withAttributes(['a'], ['b'])).dnsNames).toEqual(['a', 'b']);
  });

  test('accepts an empty subject', () => {
    expect(readCsr(csr('/'))).toMatchObject({ commonName: '', organizations: [], details: {} });
  });

  test.each([
    ['an empty string', ''],
    ['a certificate', '-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n'],
    ['half of a request', csr('/CN=x').replace(/(?<=^.{120})[^-]+/s, '\n')],
    ['bytes after the request', pemOf(Buffer.concat([valid, Buffer.from([5, 0])]))],
    ['a common name that overruns into the group', damaged('alice', 8, 14)],
    ['a list of names that is shorter than its names', damaged('node-1', 3, 15)],
    ['a group that is not a text', damaged('viewers', 2, 4)],
    ['a public key with a wrong tag', damaged(Buffer.from('06072a8648ce3d0201', 'hex'), 2, 0xb0)],
    ['an attribute with two lists of extensions', withAttributes(['a', 'b'])],
  ])('rejects %s', (_what, pem) => {
    expect(() => readCsr(pem)).toThrow(/cut off|not a PEM block|outside|range/u);
  });
});
