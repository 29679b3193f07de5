import { corePath, mergePatch } from './core.ts';
import { classifyKubernetesError } from './failure.ts';
import { metadataOnlyAccept } from '../resources/listed-resources.ts';
import type { ApiServer } from './servers.ts';

/** Attempts per Secret. A concurrent writer can cause a conflict, even though the API server itself retries five times. */
const maxAttempts = 10;

/**
 * Sends an empty patch, so that the API server rewrites a Secret. The content stays the same, but a Secret that was encrypted with an
 * older key is re-encrypted. Neither the request nor the response contains the Secret's data. Idempotent.
 */
export async function rewriteSecretAt(
  { send }: ApiServer,
  { namespace, name }: { namespace: string; name: string },
): Promise<void> {
  const path = corePath('secrets', { namespace, name });
  const accept = metadataOnlyAccept('PartialObjectMetadata');
  for (let attempt = 1; ; attempt++) {
    try {
      await send({ method: 'PATCH', path, accept, contentType: mergePatch, body: {} });
      return;
    } catch (error) {
      const { kind } = classifyKubernetesError(error);
      if (kind === 'missing') return;
      if (kind !== 'conflict' || attempt === maxAttempts) throw error;
    }
  }
}
