import { expect, test } from 'vitest';
import { accepted, document, refused } from '../testing/minimal.ts';

const documentWithSans = (names: string) => document({ certificates: `certificates: {sans: [${names}]}` });

test('names and addresses of a load balancer are accepted unchanged', () => {
  const { certificates } = accepted(documentWithSans('k8s.example.com, k8s, 10.0.0.10, "fd00::10"'));
  expect(certificates.sans).toEqual(['k8s.example.com', 'k8s', '10.0.0.10', 'fd00::10']);
  expect(accepted(document()).certificates).not.toHaveProperty('sans');
});

test.each([
  ['a wildcard', '"*.example.com"', 'invalid-name', /list each name/],
  ['the URL of the API', '"https://k8s.example.com:6443"', 'invalid-name', /without https/],
  ['a port', '"k8s.example.com:6443"', 'invalid-name', /port/],
  ['a capital letter', 'K8s.example.com', 'invalid-name', /lower case/],
  ['a trailing dot', 'k8s.example.com.', 'invalid-name', /letters, digits/],
  ['an empty name', '""', 'invalid-name', /letters, digits/],
  ['five numbers', '10.0.0.10.1', 'invalid-address', /four numbers/],
  ['a leading zero', '10.0.0.010', 'address-not-canonical', /octal/],
  ['an address in non-canonical form', '"FD00::10"', 'address-not-canonical', /canonical/],
  ['a multicast address', '224.0.0.1', 'address-class', /multicast/],
  ['the same name twice', 'k8s, k8s', 'duplicate', /entry 0/],
])('%s is refused, with a hint on how to fix it', (_, names, code, hintPattern) => {
  const [problem] = refused(documentWithSans(names));
  expect(problem).toMatchObject({ code, hint: expect.stringMatching(hintPattern) as unknown });
});
