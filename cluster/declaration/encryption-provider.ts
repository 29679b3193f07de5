import type { Declaration } from './declaration.ts';

/**
 * Whether the declared encryption provider is `kms`. With that provider, Vault wraps the data keys of Secrets, through the vault-kms
 * plugin on the control planes.
 */
export const usesKmsProvider = ({ secrets_encryption }: Pick<Declaration, 'secrets_encryption'>): boolean =>
  secrets_encryption?.provider === 'kms';
