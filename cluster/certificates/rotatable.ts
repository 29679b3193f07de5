import { CkeError } from '../errors.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { usesKmsProvider } from '../declaration/encryption-provider.ts';
import { kmsPluginAuthority } from './certificate.ts';
import { rotatables, type Rotatable } from './trust.ts';

/**
 * Refuses to rotate the CA of vault-kms unless the Secrets encryption provider is `kms`. No other provider uses that CA.
 * @throws CkeError RotationRefused
 */
export function requireRotatable(
  declaration: Pick<Declaration, 'name' | 'secrets_encryption'>,
  target: Rotatable,
): void {
  if (target !== kmsPluginAuthority || usesKmsProvider(declaration)) return;
  const { name, secrets_encryption } = declaration;
  throw new CkeError({
    code: 'RotationRefused',
    message: `cannot rotate the CA ${target} of ${name}: only the encryption provider kms uses this CA, and ${name} does not use kms`,
    got: `secrets_encryption.provider ${secrets_encryption?.provider ?? 'not declared'}`,
    want: `secrets_encryption.provider kms, or another CA: ${rotatables.filter((one) => one !== target).join(', ')}`,
    fix: 'no rotation is needed; to use the provider kms, declare it and run: cke-client apply cluster.yaml',
    remedy: 'never',
  });
}
