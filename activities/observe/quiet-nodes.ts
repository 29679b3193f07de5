import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { memoByIdentity } from '../../cluster/memo.ts';
import type { ClusterRecords, NodeObservation } from '../../cluster/observation.ts';
import type { NodeTarget } from '../node/target.ts';
import { provenSeconds } from './observe-node.ts';

/** Up to this size every look asks all nodes: they are asked side by side, so that leaving some out saves little. */
const smallCluster = 50;

/** State of the watch's stream of Docker events from a node. */
export type EventStream = 'open' | 'broken';

/** Returns the observation of a node, for which it may call `ask`. */
export type LookAtNode = (
  about: { declaration: Declaration; node: NodeDeclaration; records: ClusterRecords },
  ask: () => Promise<NodeObservation>,
) => Promise<NodeObservation>;

/**
 * Keeps the last observation of worker nodes from which the watch has had no event since, so that a look at a large cluster need not ask
 * them again. Without the watch in this process all nodes are asked.
 */
export interface QuietNodes {
  /** The watch follows a node until `signal` aborts. It calls the result at each event, and when its stream opens or breaks. */
  follow: (node: Pick<NodeTarget, 'cluster' | 'name'>, signal: AbortSignal) => (stream: EventStream) => void;
  /** Has these nodes asked at the next look. For the nodes of steps, whose events may still be on their way then. */
  forget: (cluster: string, nodes: readonly string[]) => void;
  askAll: LookAtNode;
  /** Asks a quiet node only when its observation is older than `reconcile.interval_seconds`, or of another revision. */
  askChanged: LookAtNode;
}

/** Replaced at each event: an answer that was on its way then is stored in an entry that nobody reads. */
interface Followed {
  stream: EventStream;
  last?: { declaration: Declaration; at: number; seen: NodeObservation };
}

/** `now` is in milliseconds. */
export function createQuietNodes(now = () => performance.now()): QuietNodes {
  const followed = new Map<string, Followed>();

  const askAll: LookAtNode = async ({ declaration, node }, ask) => {
    const [entry, at] = [followed.get(keyOf(declaration.name, node.name)), now()];
    const seen = await ask();
    if (entry !== undefined) entry.last = { declaration, at, seen };
    return seen;
  };

  return {
    follow({ cluster, name }, signal) {
      const key = keyOf(cluster, name);
      signal.addEventListener('abort', () => followed.delete(key), { once: true });
      return (stream) => {
        if (!signal.aborted) followed.set(key, { stream });
      };
    },
    forget(cluster, nodes) {
      for (const node of nodes) delete followed.get(keyOf(cluster, node))?.last;
    },
    askAll,
    async askChanged(about, ask) {
      const { declaration, node } = about;
      const entry = followed.get(keyOf(declaration.name, node.name));
      if (entry?.last?.declaration !== declaration || isAlwaysAsked(about)) return askAll(about, ask);
      const { at, seen } = entry.last;
      const seconds = Math.floor((now() - at) / 1000);
      const isRecent = seconds < declaration.reconcile.interval_seconds;
      return isRecent && holdsUntilEvent(seen, entry.stream) ? olderBy(seconds, seen) : askAll(about, ask);
    },
  };
}

const hasReboots = memoByIdentity(({ reboots = {} }: ClusterRecords) => Object.keys(reboots).length > 0);

const keyOf = (cluster: string, node: string): string => `${cluster}/${node}`;

/**
 * Safety rules read the state of control planes, of former ones, and of nodes that are drained or repaired. A reboot begins only
 * while few enough other nodes are unreachable.
 */
function isAlwaysAsked({ declaration, node, records }: Parameters<LookAtNode>[0]): boolean {
  if (declaration.nodes.length <= smallCluster || node.control_plane) return true;
  const { etcd, drains, repairs } = records;
  if (hasReboots(records)) return true;
  const members = etcd.state === 'never' ? undefined : etcd.memberships;
  const { name, address } = node;
  return [members?.[name], drains?.[name], repairs?.[address]].some((record) => record !== undefined);
}

/** Whether the watch would notice a change. Health ports, which young containers are judged by, send no event. */
function holdsUntilEvent(seen: NodeObservation, stream: EventStream): boolean {
  if (seen.state === 'unreachable') return stream === 'broken';
  const isProven = Object.values(seen.containers).every(
    ({ health, upSeconds }) => health.state === 'healthy' && upSeconds >= provenSeconds,
  );
  return stream === 'open' && isProven;
}

/** Rules that give a kubelet time to register read for how long it has run. */
function olderBy(seconds: number, seen: NodeObservation): NodeObservation {
  if (seen.state === 'unreachable') return seen;
  const containers = Object.entries(seen.containers).map(
    ([name, one]) => [name, { ...one, upSeconds: one.upSeconds + seconds }] as const,
  );
  return { ...seen, containers: Object.fromEntries(containers) };
}
