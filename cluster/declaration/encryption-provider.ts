import type { Declaration } from './declaration.ts';

/** Whether the declared provider is `kms`: Vault wraps the data keys of Secrets, through vault-kms on the control planes. */
export const wrapsByVault = ({ secrets_encryption }: Pick<Declaration, 'secrets_encryption'>): boolean =>
  secrets_encryption?.provider === 'kms';
