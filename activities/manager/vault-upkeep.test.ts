import { expect, test } from 'vitest';
import { vaultKmsEncryption } from '../../cluster/reconcile/testing/fleet.ts';
import { vaultUpkeepActivities } from './vault-upkeep.ts';

const declarationText = (encryption: string) => `name: alpha
nodes:
  - {address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true}
service_subnet: 10.96.0.0/16
pod_subnet: 10.244.0.0/16
secrets_encryption: ${encryption}
`;

const revision = { revision: 1, by: 'ann@bastion', at: '2026-01-01T00:00:00Z' };

/** Requests tidying of the server CA and of the KMS plugin’s CA. Returns the CAs that Vault is actually told to tidy. */
async function tidiedAuthorities(stored: string | undefined): Promise<string[]> {
  const tidyCalls: string[] = [];
  const upkeep = vaultUpkeepActivities({
    vault: {
      tidy: async ({ authority }) => void tidyCalls.push(authority),
      renewSecretId: async () => 'kept',
    },
    store: { declarations: { get: async () => (stored === undefined ? undefined : { ...revision, text: stored }) } },
  });
  for (const authority of ['server', 'vault-kms'] as const) await upkeep.tidyAuthority({ cluster: 'alpha', authority });
  return tidyCalls;
}

test.each([
  [
    'with the kms provider, the KMS plugin’s CA is tidied too',
    declarationText(vaultKmsEncryption),
    ['server', 'vault-kms'],
  ],
  [
    'with another provider, the KMS plugin’s CA does not exist and is skipped',
    declarationText('{provider: secretbox}'),
    ['server'],
  ],
  ['before the first apply, the KMS plugin’s CA is skipped', undefined, ['server']],
])('%s', async (_, stored, wanted) => {
  expect(await tidiedAuthorities(stored)).toEqual(wanted);
});
