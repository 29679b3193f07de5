import { clusterDestroyedError } from '../../activities/nodes/destruction-store.ts';
import type { Destruction } from '../../cluster/nodes/destruction.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { closestName } from '../../cluster/declaration/problems/suggestion.ts';
import { type ClusterOptions, namedCluster } from '../cli/options.ts';
import type { Session } from './session.ts';

/**
 * Returns the cluster that a command acts on: the cluster named by `--cluster` or `CKE_CLUSTER`, or else the only declared cluster.
 * @throws CkeError InvalidRequest if the named cluster is unknown, or if several clusters exist and none was named
 * @throws CkeError ClusterDestroyed if the cluster is being destroyed or was destroyed
 */
export async function chosenCluster(session: Session, options: ClusterOptions): Promise<string> {
  const { cluster, destruction } = await chosenClusterEvenIfDestroyed(session, options);
  if (destruction !== undefined) throw clusterDestroyedError(cluster, destruction);
  return cluster;
}

/** Like `chosenCluster`, but also accepts a cluster that is being destroyed or was destroyed. */
export async function chosenClusterEvenIfDestroyed(
  session: Session,
  options: ClusterOptions,
): Promise<{ cluster: string; destruction?: Destruction }> {
  const { declarations, destructions } = session.store();
  const named = namedCluster(options);
  const namedDestruction = named === undefined ? undefined : await destructions.get(named);
  if (named !== undefined && namedDestruction !== undefined) return { cluster: named, destruction: namedDestruction };
  const cluster = selectCluster(named, await declarations.clusters());
  const destruction = named === undefined ? await destructions.get(cluster) : namedDestruction;
  return { cluster, ...(destruction && { destruction }) };
}

/**
 * Returns the name of the cluster in a declaration. If `--cluster` is given, it must name the same cluster.
 * @throws CkeError InvalidRequest when `--cluster` names another cluster
 */
export function requireSameClusterName({ name }: Declaration, options: ClusterOptions): string {
  const named = namedCluster(options);
  if (named === undefined || named === name) return name;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `the declaration is for cluster ${name}, but cluster ${named} is selected`,
    got: `name: ${name} in the file, ${named} by --cluster or CKE_CLUSTER`,
    fix: `leave out --cluster and CKE_CLUSTER, or set them to ${name}`,
    remedy: 'never',
  });
}

/** Returns `named` if it is a known cluster. If no cluster is named, returns the only known cluster. Throws otherwise. */
export function selectCluster(named: string | undefined, known: readonly string[]): string {
  if (known.length === 0) throw noDeclaredClusterError(named);
  if (named !== undefined) return known.includes(named) ? named : unknownCluster(named, known);
  const [only, ...others] = known;
  if (only !== undefined && others.length === 0) return only;
  throw new CkeError({
    code: 'InvalidRequest',
    message: 'which cluster? There are several',
    got: known.join(', '),
    fix: `add --cluster NAME, or: export CKE_CLUSTER=${only}`,
    remedy: 'never',
  });
}

function unknownCluster(named: string, known: readonly string[]): never {
  const suggestion = closestName(named, known);
  throw new CkeError({
    code: 'InvalidRequest',
    message: `there is no cluster ${named}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
    got: `clusters: ${known.join(', ')}`,
    fix: 'select one of these clusters with --cluster',
    remedy: 'never',
  });
}

function noDeclaredClusterError(named: string | undefined): CkeError {
  return new CkeError({
    code: 'DeclarationMissing',
    message: `${named === undefined ? 'no cluster' : `no cluster ${named}`} has been declared yet`,
    fix: 'cke-client apply cluster.yaml',
    remedy: 'never',
  });
}
