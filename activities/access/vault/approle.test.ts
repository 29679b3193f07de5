import { expect, test } from 'vitest';
import { tokenCidrSettings } from './approle.ts';

test.each([
  ['10.0.0.5/32', '10.0.0.5'],
  ['10.0.0.0/24', '10.0.0.0/24'],
  ['2001:db8::5/128', '2001:db8::5'],
  ['2001:db8::/32', '2001:db8::/32'],
])('tokens for the network %s are bound to %s', (cidr, stored) => {
  expect(tokenCidrSettings({ boundCidrs: [cidr] })).toEqual({ token_bound_cidrs: [stored] });
});
