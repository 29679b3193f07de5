import { hash } from 'node:crypto';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { memoByIdentity } from '../../../cluster/memo.ts';
import type { ClusterRecords, NodeObservation } from '../../../cluster/observation.ts';
import { isLargeCluster } from '../../../cluster/reconcile/shares.ts';
import type { NodeTarget } from '../../nodes/target.ts';
import { assumeHealthySeconds } from './observe-node.ts';

/** State of the stream on which the watch receives a node's Docker events. */
export type EventStream = 'open' | 'broken';

/** Returns the observation of a node, either from the cache or by calling `ask`, which queries the node. */
export type NodeQueryPolicy = (
  query: { declaration: Declaration; node: NodeDeclaration; records: ClusterRecords },
  ask: () => Promise<NodeObservation>,
) => Promise<NodeObservation>;

/**
 * Caches the observations of quiet worker nodes, so that observing a large cluster does not have to query every node. The watch is the
 * activity that listens to the Docker events of all nodes. A node is quiet if the watch has received no event from it since its last
 * observation. If the watch does not run in this process, all nodes are queried.
 */
export interface QuietNodeCache {
  /**
   * Registers a node as watched until `signal` aborts. The watch must call the returned function on each event, and whenever the event
   * stream opens or breaks.
   */
  follow: (node: Pick<NodeTarget, 'cluster' | 'name'>, signal: AbortSignal) => (stream: EventStream) => void;
  /**
   * Drops the cached observations of these nodes. Called for each node that a plan is about to change, because the events from that change
   * may not arrive before the next observation.
   */
  forget: (cluster: string, nodes: readonly string[]) => void;
  /** Always queries the node, and caches the result. */
  askAll: NodeQueryPolicy;
  /**
   * Queries a quiet node only if its cached observation is older than `validSeconds`, or was taken for another revision of the
   * declaration.
   */
  askChanged: NodeQueryPolicy;
  /**
   * Queries a quiet node only if the digest of its cached observation is not in `digests`. `digests` holds the digests of fresh
   * observations of all worker nodes, which the Temporal workers took in parallel. A match shows that the cache is still accurate.
   */
  askUnconfirmed: (digests: readonly string[]) => NodeQueryPolicy;
}

/**
 * The cache entry of a watched node. Each event replaces the entry with a new object. A query that was in flight during the event
 * therefore stores its outdated result in the old object, which is never read again.
 */
interface CacheEntry {
  stream: EventStream;
  last?: CachedObservation;
}

/** A cached observation. Times are in milliseconds. */
interface CachedObservation {
  declaration: Declaration;
  seen: NodeObservation;
  /** The node's state in the observation before `seen`. Undefined if an event arrived between the two observations. */
  previousState: NodeObservation['state'] | undefined;
  /** When the query for `seen` began. */
  at: number;
  /** When a Temporal worker last confirmed that `seen` is still accurate. */
  verifiedAt: number;
}

/** Creates an empty cache. `now` returns the time in milliseconds. */
export function createQuietNodeCache(now = () => performance.now()): QuietNodeCache {
  const entries = new Map<string, CacheEntry>();

  const askAll: NodeQueryPolicy = async ({ declaration, node }, ask) => {
    const [entry, at] = [entries.get(keyOf(declaration.name, node.name)), now()];
    const seen = await ask();
    if (entry !== undefined)
      entry.last = { declaration, seen, previousState: entry.last?.seen.state, at, verifiedAt: at };
    return seen;
  };

  const reusableObservation = (query: Parameters<NodeQueryPolicy>[0]): CachedObservation | undefined => {
    const { declaration, node } = query;
    const entry = entries.get(keyOf(declaration.name, node.name));
    if (entry?.last?.declaration !== declaration || mustAlwaysQuery(query)) return undefined;
    return isValidUntilEvent(entry.last, entry.stream) ? entry.last : undefined;
  };

  const withCurrentUptime = ({ seen, at }: CachedObservation): NodeObservation =>
    withAddedUptime(Math.floor((now() - at) / 1000), seen);

  return {
    follow({ cluster, name }, signal) {
      const key = keyOf(cluster, name);
      let ownEntry: CacheEntry | undefined;
      // A watch may notice its own timeout only after the next watch has started. Do not delete an entry that belongs to the next watch.
      signal.addEventListener('abort', () => entries.get(key) === ownEntry && entries.delete(key), { once: true });
      return (stream) => {
        if (signal.aborted) return;
        ownEntry = { stream };
        entries.set(key, ownEntry);
      };
    },
    forget(cluster, nodes) {
      for (const node of nodes) delete entries.get(keyOf(cluster, node))?.last;
    },
    askAll,
    async askChanged(query, ask) {
      const last = reusableObservation(query);
      const isRecent = last !== undefined && now() - last.verifiedAt < validSeconds(last) * 1000;
      return isRecent ? withCurrentUptime(last) : askAll(query, ask);
    },
    askUnconfirmed(digests) {
      const confirmed = new Set(digests);
      return async (query, ask) => {
        const last = reusableObservation(query);
        if (last === undefined || !confirmed.has(digestOfNode(query.node, last.seen))) return askAll(query, ask);
        last.verifiedAt = now();
        return withCurrentUptime(last);
      };
    },
  };
}

/** Returns an 8-character digest of a node's observation. All Temporal workers compute the same digest until the node changes. */
export function digestOfNode({ name }: Pick<NodeDeclaration, 'name'>, seen: NodeObservation): string {
  return hash('sha256', JSON.stringify([name, digestInputOf(seen)]), 'base64url').slice(0, 8);
}

/**
 * Returns the part of an observation that is hashed. Each uptime is reduced to whether it has reached `assumeHealthySeconds`. The spec and
 * certificate labels are left out, because they are long and never change for a given container id.
 */
function digestInputOf(seen: NodeObservation): unknown {
  if (seen.state === 'unreachable') return seen.code;
  const containers = Object.values(seen.containers).map(({ upSeconds, spec: _spec, certificates: _all, ...rest }) => ({
    ...rest,
    isProven: upSeconds >= assumeHealthySeconds,
  }));
  return { ...seen, containers };
}

const hasReboots = memoByIdentity(({ reboots = {} }: ClusterRecords) => Object.keys(reboots).length > 0);

const keyOf = (cluster: string, node: string): string => `${cluster}/${node}`;

/**
 * Whether this node must be queried for every observation. Safety rules need the current state of present and former control planes, and
 * of nodes that are being drained or repaired. While any reboot is on record, all nodes are queried, because a reboot may begin only if
 * few enough other nodes are unreachable.
 */
function mustAlwaysQuery({ declaration, node, records }: Parameters<NodeQueryPolicy>[0]): boolean {
  if (!isLargeCluster(declaration) || node.control_plane) return true;
  const { etcd, drains, repairs } = records;
  if (hasReboots(records)) return true;
  const members = etcd.state === 'never' ? undefined : etcd.memberships;
  const { name, address } = node;
  return [members?.[name], drains?.[name], repairs?.[address]].some((record) => record !== undefined);
}

/**
 * Whether a cached observation can be reused until the next event, because the watch would notice any change. An "unreachable" result is
 * reused while the event stream is broken. After two such results in a row, it is reused even while the stream is open, so that a hanging
 * Docker daemon does not delay repairs on other nodes. The node is queried again when its entry expires, or in the next full observation.
 */
function isValidUntilEvent({ seen, previousState }: CachedObservation, stream: EventStream): boolean {
  if (seen.state === 'unreachable') return stream === 'broken' || previousState === 'unreachable';
  return stream === 'open' && Object.values(seen.containers).every(({ health }) => health.state === 'healthy');
}

/**
 * Uptime in seconds at which a container's health port is probed for the last time. From `assumeHealthySeconds` on, a running container
 * counts as healthy without a probe.
 */
const lastProbeSeconds = assumeHealthySeconds - 10;

/**
 * Seconds for which an observation is reused. The health of a recently started container comes from probes, and a change in health causes
 * no Docker event. So the node is queried again each time the uptime of such a container has tripled, and when the uptime reaches
 * `lastProbeSeconds`. A rollout then queries each node about five times, instead of once per round.
 */
function validSeconds({ declaration, seen }: CachedObservation): number {
  const uptimes = seen.state === 'observed' ? Object.values(seen.containers).map(({ upSeconds }) => upSeconds) : [];
  const secondsUntilProbes = uptimes
    .filter((age) => age < lastProbeSeconds)
    .map((age) => Math.min(2 * age, lastProbeSeconds - age));
  return Math.min(declaration.reconcile.interval_seconds, ...secondsUntilProbes);
}

/**
 * Adds `seconds` to the uptime of each container. The uptime must be current, because a kubelet's deadline for registering its Node
 * depends on it.
 */
function withAddedUptime(seconds: number, seen: NodeObservation): NodeObservation {
  if (seen.state === 'unreachable') return seen;
  const containers = Object.entries(seen.containers).map(
    ([name, one]) => [name, { ...one, upSeconds: one.upSeconds + seconds }] as const,
  );
  return { ...seen, containers: Object.fromEntries(containers) };
}
