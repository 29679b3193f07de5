import { describe, expect, test } from 'vitest';
import { CkeError } from '../../../cluster/errors.ts';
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
    {
      known: undefined,
      title: 'any key is accepted provisionally while no key is known',
      acceptsKnown: true,
      acceptsOther: true,
    },
    { known: line, title: 'a known public key line accepts only that key', acceptsKnown: true, acceptsOther: false },
    {
      known: `${line} root@cp-1\n`,
      title: 'a known public key line with a comment accepts only that key',
      acceptsKnown: true,
      acceptsOther: false,
    },
    {
      known: fingerprintOf(knownKey),
      title: 'a known fingerprint accepts only that key',
      acceptsKnown: true,
      acceptsOther: false,
    },
    {
      known: ` ${fingerprintOf(knownKey)}= `,
      title: 'a known fingerprint with padding accepts only that key',
      acceptsKnown: true,
      acceptsOther: false,
    },
  ])('$title', ({ known, acceptsKnown, acceptsOther }) => {
    const policy = hostKeyPolicy(known);
    expect({
      acceptsKnown: acceptsHostKey(policy, knownKey),
      acceptsOther: acceptsHostKey(policy, otherKey),
    }).toMatchObject({
      acceptsKnown,
      acceptsOther,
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
  { known: undefined, handshakes: 1 },
  { known: line, handshakes: 1 },
  { known: fingerprintOf(knownKey), handshakes: 3 },
])('no offered host key algorithm uses SHA-1 ($known)', ({ known, handshakes }) => {
  const offered = hostKeyAlgorithms(hostKeyPolicy(known));
  expect(offered).toHaveLength(handshakes);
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
