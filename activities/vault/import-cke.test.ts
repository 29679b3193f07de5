import { expect, test, vi } from 'vitest';
import { authorities } from '../../cluster/certificates/certificate.ts';
import type { VaultClient } from './client.ts';
import { importFromCke } from './import-cke.ts';
import { secretPath, secretsMount } from './paths.ts';
import { newServiceAccountPair } from './write-secrets.ts';

test('an import that is refused because of another service-account key writes nothing', async () => {
  const mounts = [...authorities.map((authority) => `cke/ca-${authority}`), secretsMount('demo')];
  const keys = [{ name: 'key-1', secret: Buffer.alloc(32).toString('base64') }];
  const stored: Record<string, unknown> = {
    'sys/mounts': Object.fromEntries(
      mounts.map((mount) => [`${mount}/`, { type: mount.includes('/ca-') ? 'pki' : 'kv' }]),
    ),
    'cke/secrets/k8s': { aescbc: JSON.stringify({ keys }) },
    [secretPath('demo', 'service-account')]: { data: { public_key: 'a', private_key: 'b' }, metadata: { version: 1 } },
  };
  const write = vi.fn();
  const client: VaultClient = {
    read: async ({ path, shape }) => (path in stored ? shape.parse({ data: stored[path] }) : undefined),
    list: async () => undefined,
    remove: async () => undefined,
    write,
  };
  const { private_key: serviceAccountKey } = await newServiceAccountPair();
  await expect(importFromCke({ client, token: 't', cluster: 'demo' }, { serviceAccountKey })).rejects.toThrow(
    'already has a secret service-account',
  );
  expect(write).not.toHaveBeenCalled();
});
