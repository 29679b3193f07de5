import { corePath, mergePatch } from './core.ts';
import { classifyKubernetesError } from './failure.ts';
import { metadataOf } from './listed-resources.ts';
import type { ApiServer } from './servers.ts';

/** Conflicts are retried: another writer may change the Secret at the same time. The API server itself retries five times. */
const attempts = 10;

/**
 * Makes the API server rewrite a Secret by an empty patch. The content stays the same, but a Secret that an older key encrypted is
 * encrypted again. Neither the request nor the answer contains its data. Idempotent.
 */
export async function rewriteAt(
  { send }: ApiServer,
  { namespace, name }: { namespace: string; name: string },
): Promise<void> {
  const path = corePath('secrets', { namespace, name });
  const accept = metadataOf('PartialObjectMetadata');
  for (let attempt = 1; ; attempt++) {
    try {
      await send({ method: 'PATCH', path, accept, contentType: mergePatch, body: {} });
      return;
    } catch (error) {
      const { kind } = classifyKubernetesError(error);
      if (kind === 'missing') return;
      if (kind !== 'conflict' || attempt === attempts) throw error;
    }
  }
}
