import { noInventoryError, type StoredTemplate } from '../../activities/inventory/inventory-store.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { type ClusterOptions, namedCluster } from '../cli/options.ts';
import type { Session } from '../session/session.ts';

/**
 * Returns the cluster that a command applies to, and its inventory template.
 * If the user names the cluster explicitly, a template is enough: the cluster needs no declaration yet.
 * @throws CkeError InvalidRequest for a cluster without an inventory
 */
export async function chosenClusterAndTemplate(
  session: Session,
  options: ClusterOptions,
): Promise<{ cluster: string; template: StoredTemplate }> {
  const { inventory } = session.store();
  const named = namedCluster(options);
  const namedTemplate = named === undefined ? undefined : await inventory.template(named);
  if (named !== undefined && namedTemplate !== undefined) return { cluster: named, template: namedTemplate };
  const cluster = await chosenCluster(session, options);
  const template = await inventory.template(cluster);
  if (template !== undefined) return { cluster, template };
  throw noInventoryError(cluster);
}
