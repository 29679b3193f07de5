import { expect, test } from 'vitest';
import { addressNumber, addressText } from './subnet.ts';

test.each([
  ['10.0.0.11', '10.0.0.11'],
  ['::', '::'],
  ['FD00:0000:0:0:0:0:0:000A', 'fd00::a'],
  ['1:0:0:2:0:0:0:3', '1:0:0:2::3'],
  ['1:0:0:2:3:0:0:4', '1::2:3:0:0:4'],
  ['1:2:3:4:5:6:7::', '1:2:3:4:5:6:7:0'],
  ['::ffff:a00:b', '::ffff:a00:b'],
])('the address %s is written as %s', (text, canonical) => {
  const address = addressNumber(text);
  expect(address && addressText(address.family, address.value)).toBe(canonical);
});

test.each([
  '',
  'cafe',
  '10.1',
  '010.0.0.1',
  '0xa.0.0.1',
  '10.0.0.256',
  '1::2::3',
  '::00001',
  'fd00::1%eth0',
  '::ffff:10.0.0.11',
])('%j is not read as an address', (text) => {
  expect(addressNumber(text)).toBeUndefined();
});
