import type { V1DaemonSet } from '@kubernetes/client-node';
import { listCore, listPage, type AsJson } from './core.ts';
import { pathOf } from './discovery.ts';
import { deletePod, podKey } from '../maintenance/drain.ts';
import type { ApiServer } from './servers.ts';

/**
 * Deletes the node's DaemonSet pods whose update strategy is OnDelete, so that they are recreated from the current template.
 * Called before a reboot, which interrupts the pods anyway.
 */
export async function deletePodsOfOnDeleteDaemonSets(server: ApiServer, node: string): Promise<void> {
  const path = pathOf({ apiVersion: 'apps/v1', plural: 'daemonsets' });
  const { items: sets } = await listPage<AsJson<V1DaemonSet>>(server, path);
  const onDeleteUids = new Set(
    sets.filter(({ spec }) => spec?.updateStrategy?.type === 'OnDelete').map(({ metadata }) => metadata?.uid),
  );
  if (onDeleteUids.size === 0) return;
  const { items: pods } = await listCore(server, 'pods', { fieldSelector: `spec.nodeName=${node}` });
  for (const pod of pods)
    if (pod.metadata?.ownerReferences?.some(({ uid }) => onDeleteUids.has(uid))) await deletePod(server, podKey(pod));
}
