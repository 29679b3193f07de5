import { expect, test } from 'vitest';
import { requireSafeEtcdUser } from './etcd-user.ts';

test.each([
  ['access to all keys', '', 'app'],
  ['the keys of Kubernetes', '/registry/', 'app'],
  ['some keys of Kubernetes', '/registry/secrets/', 'app'],
  ['a prefix that includes the keys of Kubernetes', '/re', 'app'],
  ['the role root', '/app/', 'root'],
  ['the role of the API servers', '/app/', 'kube-apiserver'],
  ['a role whose name contains a space', '/app/', 'a b'],
])('an application is not given %s', (_what, prefix, role) => {
  expect(() => requireSafeEtcdUser({ user: 'app', role, prefix })).toThrow('no etcd user was created');
});

test('an application is given keys of its own', () => {
  expect(() => requireSafeEtcdUser({ user: 'app', role: 'app', prefix: '/app/' })).not.toThrow();
  expect(() => requireSafeEtcdUser({ user: 'app', role: 'app', prefix: '/registry-of-mine/' })).not.toThrow();
});
