import { pluginAuthority } from '../cluster/certificates/certificate.ts';
import { trustedIssuers, type Rotation } from '../cluster/certificates/trust.ts';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Vault } from './vault/vault.ts';

/**
 * Vault itself verifies the plugin's certificates when the plugin logs in, so Vault's login has to trust the CAs of each stage. Reconcile
 * does not update that login.
 */
interface LoginPorts {
  vault: Pick<Vault, 'kmsLoginDrift' | 'ensureKmsLoginTrust'>;
}

interface PluginRotation {
  declaration: Pick<Declaration, 'name'>;
  rotation: Rotation;
}

/** Why the plugin's login in Vault does not trust exactly the CAs of this stage, as sentences. */
export async function missingInLogin({ vault }: LoginPorts, campaign: PluginRotation): Promise<string[]> {
  const drift = await vault.kmsLoginDrift(loginOf(campaign));
  return drift === undefined ? [] : [drift];
}

/** Makes the login trust exactly the CAs of this stage. Idempotent. */
export async function settleLogin({ vault }: LoginPorts, campaign: PluginRotation): Promise<void> {
  await vault.ensureKmsLoginTrust(loginOf(campaign));
}

function loginOf({ declaration, rotation }: PluginRotation) {
  return { cluster: declaration.name, issuers: trustedIssuers({ [pluginAuthority]: rotation }, pluginAuthority) ?? [] };
}
