import { expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { authorityMount, identityName, secretPath } from './paths.ts';
import { clusterPolicy } from '../access/vault/policy.ts';

test.each(['', '../x', 'a/b', 'A', 'a.b', 'x'.repeat(64)])('the cluster name %j is refused', (cluster) => {
  expect(() => authorityMount(cluster, 'server')).toThrow(CkeError);
});

test('the worker may not encrypt or decrypt, and may set only one parameter each on the transit key and the KMS plugin’s auth role', () => {
  const policy = clusterPolicy('demo', 'default');
  expect(policy).not.toMatch(/encrypt\/|decrypt\/|rewrap|export|datakey/);
  expect(policy).toContain('allowed_parameters = {\n    "min_decryption_version" = []\n  }');
  const [login, ...others] = policy.match(/path "auth\/cke[^}]+}\n}/g) ?? [];
  expect([login, others]).toEqual([
    'path "auth/cke/demo/vault-kms/certs/vault-kms" {\n  capabilities = ["read","update"]\n  allowed_parameters = {\n    "certificate" = []\n  }\n}',
    [],
  ]);
});

test('a cluster’s mounts, secrets and policy paths are all under its own prefix', () => {
  expect(authorityMount('demo', 'etcd-peer')).toBe('cke/demo/ca-etcd-peer');
  expect(secretPath('demo', 'ssh')).toBe('cke/demo/secrets/data/ssh');
  expect(identityName('demo')).toBe('cke-demo');
  const paths = [...clusterPolicy('demo', 'Team.A').matchAll(/path "([^"]+)"/g)].map(([, path]) => path);
  const allowedPath =
    /^(cke\/demo\/(ca-|transit\/keys\/secrets(\/rotate|\/config)?$|secrets\/(data|metadata)\/[a-z-]+(\/\+)*$)|auth\/token\/(renew|lookup)-self$|auth\/cke\/demo\/vault-kms\/certs\/vault-kms$|auth\/approle\/role\/cke-demo\/secret-id|cke-payloads\/data\/team-a$)/;
  expect(paths.filter((path) => !allowedPath.test(path ?? ''))).toEqual([]);
});
