import type { TransitKey } from '../../activities/encryption/transit.ts';
import type { Vault } from '../../activities/vault/vault.ts';
import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { openRotations, trustedIssuers } from '../../cluster/certificates/trust.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { usesKmsProvider } from '../../cluster/declaration/encryption-provider.ts';
import { type EncryptionRecord, versionsInUse } from '../../cluster/encryption/key-change.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NodeView } from '../../cluster/view.ts';
import { runCheck, type CheckResult } from '../manager/checks.ts';

export interface KmsFacts {
  cluster: string;
  declaration: Pick<Declaration, 'secrets_encryption' | 'trust'>;
  /** The stored record of how Secrets are encrypted; undefined if there is no record. */
  record: EncryptionRecord | undefined;
  /** Reads Vault with the Temporal worker's AppRole. */
  vault: Pick<Vault, 'transitKey' | 'kmsLoginDrift'>;
}

/**
 * Checks that Vault is set up for the encryption provider `kms`. Returns no results if neither the declaration nor any Secret needs that
 * provider.
 */
export async function kmsChecks(facts: KmsFacts): Promise<CheckResult[]> {
  const { declaration, record } = facts;
  const needsVault = usesKmsProvider(declaration) || versionsNeeded(record).length > 0;
  if (!needsVault) return [];
  return [
    await runCheck('transit key', () => checkTransitKey(facts)),
    await runCheck('vault-kms login', () => checkLogin(facts)),
  ];
}

const versionsNeeded = (record: EncryptionRecord | undefined): number[] => (record ? versionsInUse(record) : []);

async function checkTransitKey({ cluster, record, vault }: KmsFacts): Promise<string> {
  const key = await vault.transitKey({ cluster });
  const needed = versionsNeeded(record);
  requireDecryptableVersions(cluster, { key, needed });
  const neededText =
    needed.length === 0 ? 'no Secret needs the key yet' : `Secrets need version ${needed.map(String).join(' and ')}`;
  return `versions ${key.oldest} to ${key.latest} can decrypt; ${neededText}`;
}

function requireDecryptableVersions(cluster: string, { key, needed }: { key: TransitKey; needed: number[] }): void {
  const [oldestNeeded, newestNeeded] = [Math.min(key.latest, ...needed), Math.max(0, ...needed)];
  if (key.latest < newestNeeded)
    throw new CkeError({
      code: 'VaultFailed',
      message: `${cluster}: Secrets were written with a different transit key`,
      got: `the key's newest version is ${key.latest}`,
      want: `version ${newestNeeded}, which the Secrets refer to`,
      fix: 'restore Vault from a backup that has this version: no other key can decrypt the data that was encrypted with it',
      remedy: 'never',
    });
  if (key.oldest > oldestNeeded)
    throw new CkeError({
      code: 'VaultFailed',
      message: `${cluster}: Secrets need version ${oldestNeeded} of the transit key, but Vault refuses to decrypt with that version`,
      got: `min_decryption_version ${key.oldest}`,
      want: `${oldestNeeded} or lower`,
      fix: `vault write cke/${cluster}/transit/keys/secrets/config min_decryption_version=${oldestNeeded}`,
      remedy: 'never',
    });
}

async function checkLogin({ cluster, declaration: { trust }, vault }: KmsFacts): Promise<string> {
  const issuers = trustedIssuers(trust, kmsPluginAuthority);
  const drift = await vault.kmsLoginDrift({ cluster, ...(issuers && { issuers }) });
  if (drift === undefined)
    return `accepts plugin certificates signed by ${issuers === undefined ? `the ${kmsPluginAuthority} CA` : issuers.join(' and ')}`;
  const isRotating = openRotations(trust).some(({ of }) => of === kmsPluginAuthority);
  throw new CkeError({
    code: 'VaultFailed',
    message: `${cluster}: ${drift}`,
    fix: isRotating
      ? `the rotation of ${kmsPluginAuthority} will correct this; for its progress: cke-client status`
      : `cke-client init ${cluster} --kms-from CIDR, for each network that the control planes are in`,
    remedy: 'never',
  });
}

/** Checks that vault-kms is logged in to Vault on every node that should run it. */
export async function kmsPluginChecks(nodes: readonly NodeView[]): Promise<CheckResult[]> {
  const plugins = nodes.flatMap(({ name, components }) =>
    components.filter(({ component }) => component === 'vault-kms').map((plugin) => ({ name, plugin })),
  );
  return Promise.all(
    plugins.map(({ name, plugin: { state, health, lastLog } }) =>
      runCheck(`vault-kms ${name}`, async () => {
        if (state === 'running' && health === 'healthy') return 'is logged in to Vault';
        const lastLogLine = lastLog?.at(-1);
        throw new CkeError({
          code: 'NotHealthy',
          node: name,
          message: `vault-kms on ${name} is not logged in to Vault: it is ${state}, ${health}`,
          ...(lastLogLine !== undefined && { got: lastLogLine }),
          fix: `cke-client why ${name}`,
          remedy: 'retry',
        });
      }),
    ),
  );
}
