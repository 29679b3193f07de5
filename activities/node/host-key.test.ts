import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import {
  acceptsHostKey,
  describePolicy,
  fingerprintOf,
  hostKeyAlgorithms,
  hostKeyPolicy,
  publicKeyLine,
  rememberHostKey,
} from './host-key.ts';

function blobOf(type: string, fillByte: number): Buffer {
  const name = Buffer.from(type);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(name.length);
  return Buffer.concat([length, name, Buffer.alloc(36, fillByte)]);
}

const knownKey = blobOf('ssh-ed25519', 1);
const otherKey = blobOf('ssh-ed25519', 2);
const line = publicKeyLine(knownKey);

describe('verifying the server’s host key', () => {
  test.each([
    { known: undefined, words: 'any key is accepted provisionally while no key is known', mine: true, other: true },
    { known: line, words: 'a known public key line accepts only that key', mine: true, other: false },
    {
      known: `${line} root@cp-1\n`,
      words: 'a known public key line with a comment accepts only that key',
      mine: true,
      other: false,
    },
    { known: fingerprintOf(knownKey), words: 'a known fingerprint accepts only that key', mine: true, other: false },
    {
      known: ` ${fingerprintOf(knownKey)}= `,
      words: 'a known fingerprint with padding accepts only that key',
      mine: true,
      other: false,
    },
  ])('$words', ({ known, ...accepted }) => {
    const policy = hostKeyPolicy(known);
    expect({ mine: acceptsHostKey(policy, knownKey), other: acceptsHostKey(policy, otherKey) }).toMatchObject({
      mine: accepted.mine,
      other: accepted.other,
    });
    if (known !== undefined) expect(describePolicy(policy)).toBe(fingerprintOf(knownKey));
  });

  test.each([
    '',
    'SHA256:short',
    'MD5:00:11',
    'ssh-ed25519',
    'ssh-ed25519 notbase64!',
    'ssh-rsa ' + line.split(' ')[1],
  ])('"%s" is rejected as a host key', (text) => {
    expect(() => hostKeyPolicy(text)).toThrow(CkeError);
  });
});

test.each([
  { known: undefined, offers: 1 },
  { known: line, offers: 1 },
  { known: fingerprintOf(knownKey), offers: 3 },
])('no offered host key algorithm uses SHA-1 ($known)', ({ known, offers }) => {
  const offered = hostKeyAlgorithms(hostKeyPolicy(known));
  expect(offered).toHaveLength(offers);
  expect(offered.flat()).not.toContain('ssh-rsa');
});

test('a known RSA key is requested with SHA-2 algorithms', () => {
  expect(hostKeyAlgorithms(hostKeyPolicy(publicKeyLine(blobOf('ssh-rsa', 3))))).toEqual([
    ['rsa-sha2-512', 'rsa-sha2-256'],
  ]);
});

test('if a key with the known fingerprint was seen before, that key’s type is requested first, then the other types', () => {
  const rsa = blobOf('ssh-rsa', 4);
  const offers = () => hostKeyAlgorithms(hostKeyPolicy(fingerprintOf(rsa)));
  expect(offers()[0]).toEqual(['ssh-ed25519']);
  rememberHostKey(rsa);
  expect(offers()[0]).toEqual(['rsa-sha2-512', 'rsa-sha2-256']);
  expect(offers()).toHaveLength(3);
});
