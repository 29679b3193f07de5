import type { V1DaemonSet } from '@kubernetes/client-node';
import { listCore, type AsJson } from './core.ts';
import { pathOf } from './discovery.ts';
import { deletePod, podKey } from './drain.ts';
import type { ApiServer } from './servers.ts';

/**
 * Deletes a node's pods that belong to a DaemonSet with the update strategy OnDelete, since a reboot interrupts them anyway. They are
 * recreated from the DaemonSet's current template.
 */
export async function deleteOnDeletePodsAt(server: ApiServer, node: string): Promise<void> {
  const path = pathOf({ apiVersion: 'apps/v1', plural: 'daemonsets' });
  const { items: sets } = (await server.send({ method: 'GET', path })) as { items: AsJson<V1DaemonSet>[] };
  const waiting = new Set(
    sets.filter(({ spec }) => spec?.updateStrategy?.type === 'OnDelete').map(({ metadata }) => metadata?.uid),
  );
  if (waiting.size === 0) return;
  const { items: pods } = await listCore(server, 'pods', { fieldSelector: `spec.nodeName=${node}` });
  for (const pod of pods)
    if (pod.metadata?.ownerReferences?.some(({ uid }) => waiting.has(uid))) await deletePod(server, podKey(pod));
}
