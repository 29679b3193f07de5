import { describeResource } from '../../cluster/resources/user/resource-key.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { Session } from '../session/session.ts';
import { ago, print, table, yamlText } from '../terminal/output.ts';
import { statesOf, findNamedResource, type ResourceState } from './states.ts';

type ListOptions = ClusterOptions & OutputOptions;

/**
 * `cke-client resource list`: reads the management etcd only, so it works while Temporal or the cluster is down. Exits with 3 if a
 * resource is in the state `refused`.
 */
export async function listResources(session: Session, options: ListOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const { resources } = session.store();
  const [defined, applied] = await Promise.all([resources.definitions(cluster), resources.applied(cluster)]);
  const states = statesOf(defined, applied);
  print({ data: states, format: options.output, asText: listText });
  return states.some(({ state }) => state === 'refused') ? exitCodes.attention : exitCodes.ok;
}

function listText(states: ResourceState[]): string {
  if (states.length === 0) return 'nothing is defined. Next: cke-client resource set FILE';
  const now = Date.now();
  const rows = states.map(({ key, state, because, by = '', at }) => [
    describeResource(key),
    state,
    by,
    at === undefined ? '' : ago(at, now),
    because ?? '',
  ]);
  return table({ columns: ['resource', 'state', 'by', 'defined', 'because'], rows });
}

type GetOptions = ClusterOptions & OutputOptions;

/** `cke-client resource get`: prints a stored definition. A Secret is printed without its data, which is kept in Vault. */
export async function getResource(session: Session, kind: string, name: string, options: GetOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const defined = await session.store().resources.definitions(cluster);
  const found = defined.get(findNamedResource([...defined.keys()], kind, name));
  print({
    data: found?.resource.object,
    format: options.output,
    asText: (object) => yamlText(object),
  });
}
