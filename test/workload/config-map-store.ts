import { corePath, readCore } from '../../activities/kubernetes/core.ts';
import { ApiRefusal, type SendRequest } from '../../activities/kubernetes/request.ts';
import type { Store } from './etcd-store.ts';

const namespace = 'default';

/** A store of ConfigMaps. Each update is guarded by the resourceVersion that was read. */
export function configMapStore(send: SendRequest): Store {
  return {
    async read(object) {
      try {
        const { data, metadata } = await readCore({ send }, 'configmaps', { namespace, name: object });
        return { value: data?.['value'] ?? '', version: metadata?.resourceVersion ?? '' };
      } catch (error) {
        if (codeOf(error) === 404) return undefined;
        throw error;
      }
    },
    async write(object, previous, value) {
      const metadata = { name: object, ...(previous !== undefined && { resourceVersion: previous.version }) };
      const body = { metadata, data: { value } };
      try {
        if (previous === undefined) await send({ method: 'POST', path: corePath('configmaps', { namespace }), body });
        else await send({ method: 'PUT', path: corePath('configmaps', { namespace, name: object }), body });
        return 'ok';
      } catch (error) {
        if (codeOf(error) === 409) return 'failed';
        throw error;
      }
    },
  };
}

function codeOf(error: unknown): number | undefined {
  return error instanceof ApiRefusal ? error.code : undefined;
}
