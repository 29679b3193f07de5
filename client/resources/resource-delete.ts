import { hasCascadingDeletion } from '../../cluster/resources/user/rank.ts';
import { describeResource, type ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { count, print } from '../terminal/output.ts';
import { requireNoAddon } from './addons.ts';
import { deleteSecretDataFromVault, secretsAmong } from './secret-data.ts';
import { readSources } from './sources.ts';
import { findNamedResource } from './states.ts';
import type { Session } from '../session/session.ts';
import { CkeError } from '../../cluster/errors.ts';
import { notifyEntity } from '../reconcile/pause.ts';

type DeleteOptions = ClusterOptions & OutputOptions & { file?: string[] };

/**
 * `cke-client resource delete`: deletes stored resource definitions. The next reconcile deletes the objects from the cluster. Some objects
 * are deleted only after an approval.
 */
export async function deleteResources(
  session: Session,
  kind: string | undefined,
  name: string | undefined,
  options: DeleteOptions,
): Promise<void> {
  const select = await resourceSelector({ kind, name }, options);
  const cluster = await chosenCluster(session, options);
  const { resources } = session.store();
  const defined = await resources.definitions(cluster);
  const remove = select([...defined.keys()]);
  requireNoAddon(remove, defined);
  await resources.change(cluster, { put: new Map(), remove });
  await notifyEntity(session, cluster, `${operatorName(session)} deleted ${count(remove.length, 'resource')}`);
  await deleteSecretDataFromVault(session, cluster, secretsAmong(defined, remove));
  print({ data: { cluster, removed: remove }, format: options.output, asText: () => deletedText(cluster, remove) });
}

/** Returns a function that selects, from the defined resources, the ones named by the arguments or by the files. */
async function resourceSelector(
  { kind, name }: { kind: string | undefined; name: string | undefined },
  { file }: DeleteOptions,
): Promise<(defined: ResourceKey[]) => ResourceKey[]> {
  if (file !== undefined && kind === undefined) {
    const { objects } = await readSources(file);
    return (defined) => [...objects.keys()].filter((key) => defined.includes(key));
  }
  if (file === undefined && kind !== undefined && name !== undefined)
    return (defined) => [findNamedResource(defined, kind, name)];
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'delete needs a kind and a name, or --file, but not both',
    fix: 'cke-client resource delete KIND [NAMESPACE/]NAME',
    remedy: 'never',
  });
}

function deletedText(cluster: string, removed: ResourceKey[]): string {
  const approvalHint = removed.some(hasCascadingDeletion)
    ? `cke-client status --cluster ${cluster} shows what waits for approval`
    : '';
  const next = approvalHint === '' ? `cke-client resource list --cluster ${cluster}` : approvalHint;
  return [...removed.map((key) => `- ${describeResource(key)}`), `Next: ${next}`].join('\n');
}
