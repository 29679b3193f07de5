import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { trustedIssuers, type Rotation } from '../../cluster/certificates/trust.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { Vault } from '../vault/vault.ts';

/**
 * The KMS plugin logs in to Vault with a client certificate. During a rotation of the plugin's CA, Vault's cert auth role for the plugin
 * must trust the CAs of the rotation's current stage. Reconciling does not update that role; the functions in this file do.
 */
interface LoginDeps {
  vault: Pick<Vault, 'kmsLoginDrift' | 'ensureKmsLoginTrust'>;
}

interface PluginRotation {
  declaration: Pick<Declaration, 'name'>;
  rotation: Rotation;
}

/** Reports a mismatch if the plugin's cert auth role does not trust exactly the CAs of the current stage. Empty otherwise. */
export async function kmsLoginDriftReasons({ vault }: LoginDeps, input: PluginRotation): Promise<string[]> {
  const drift = await vault.kmsLoginDrift(wantedKmsLogin(input));
  return drift === undefined ? [] : [drift];
}

/** Updates the plugin's cert auth role to trust exactly the CAs of the current stage. Idempotent. */
export async function syncKmsLoginTrust({ vault }: LoginDeps, input: PluginRotation): Promise<void> {
  await vault.ensureKmsLoginTrust(wantedKmsLogin(input));
}

function wantedKmsLogin({ declaration, rotation }: PluginRotation) {
  return {
    cluster: declaration.name,
    issuers: trustedIssuers({ [kmsPluginAuthority]: rotation }, kmsPluginAuthority) ?? [],
  };
}
