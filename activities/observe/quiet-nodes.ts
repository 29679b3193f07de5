import { hash } from 'node:crypto';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { memoByIdentity } from '../../cluster/memo.ts';
import type { ClusterRecords, NodeObservation } from '../../cluster/observation.ts';
import { isLarge } from '../../cluster/shares.ts';
import type { NodeTarget } from '../node/target.ts';
import { provenSeconds } from './observe-node.ts';

/** State of the watch's stream of Docker events from a node. */
export type EventStream = 'open' | 'broken';

/** Returns the observation of a node, either from memory or by calling `ask`. */
export type LookAtNode = (
  about: { declaration: Declaration; node: NodeDeclaration; records: ClusterRecords },
  ask: () => Promise<NodeObservation>,
) => Promise<NodeObservation>;

/**
 * Keeps the last observation of worker nodes from which the watch has had no event since, so that a look at a large cluster need not query
 * them again. If the watch does not run in this process, all nodes are queried.
 */
export interface QuietNodes {
  /**
   * The watch follows a node until `signal` aborts. The watch calls the returned function at each event, and when its stream opens or
   * breaks.
   */
  follow: (node: Pick<NodeTarget, 'cluster' | 'name'>, signal: AbortSignal) => (stream: EventStream) => void;
  /**
   * Makes the next look query these nodes. Called for the nodes that steps change, since their events may not have arrived by that look.
   */
  forget: (cluster: string, nodes: readonly string[]) => void;
  askAll: LookAtNode;
  /** Queries a quiet node only when its observation is older than `validSeconds`, or belongs to another revision. */
  askChanged: LookAtNode;
  /** Queries a quiet node only when the digest of its observation is not in `digests`, which workers have just computed. */
  askUnconfirmed: (digests: readonly string[]) => LookAtNode;
}

/** Replaced at each event: an answer that was in flight during the event is stored in an entry that nobody reads. */
interface Followed {
  stream: EventStream;
  last?: LastLook;
}

/** Times are in milliseconds. */
interface LastLook {
  declaration: Declaration;
  seen: NodeObservation;
  /** Result of the previous look, unless an event came in between. */
  before: NodeObservation['state'] | undefined;
  at: number;
  /** When any worker last found the node in this state. */
  verifiedAt: number;
}

/** `now` is in milliseconds. */
export function createQuietNodes(now = () => performance.now()): QuietNodes {
  const followed = new Map<string, Followed>();

  const askAll: LookAtNode = async ({ declaration, node }, ask) => {
    const [entry, at] = [followed.get(keyOf(declaration.name, node.name)), now()];
    const seen = await ask();
    if (entry !== undefined) entry.last = { declaration, seen, before: entry.last?.seen.state, at, verifiedAt: at };
    return seen;
  };

  const lastIfQuiet = (about: Parameters<LookAtNode>[0]): LastLook | undefined => {
    const { declaration, node } = about;
    const entry = followed.get(keyOf(declaration.name, node.name));
    if (entry?.last?.declaration !== declaration || isAlwaysAsked(about)) return undefined;
    return holdsUntilEvent(entry.last, entry.stream) ? entry.last : undefined;
  };

  const asOfNow = ({ seen, at }: LastLook): NodeObservation => olderBy(Math.floor((now() - at) / 1000), seen);

  return {
    follow({ cluster, name }, signal) {
      const key = keyOf(cluster, name);
      let own: Followed | undefined;
      // A watch notices its own timeout late. By then the entry may belong to the next watch.
      signal.addEventListener('abort', () => followed.get(key) === own && followed.delete(key), { once: true });
      return (stream) => {
        if (signal.aborted) return;
        own = { stream };
        followed.set(key, own);
      };
    },
    forget(cluster, nodes) {
      for (const node of nodes) delete followed.get(keyOf(cluster, node))?.last;
    },
    askAll,
    async askChanged(about, ask) {
      const last = lastIfQuiet(about);
      const isRecent = last !== undefined && now() - last.verifiedAt < validSeconds(last) * 1000;
      return isRecent ? asOfNow(last) : askAll(about, ask);
    },
    askUnconfirmed(digests) {
      const confirmed = new Set(digests);
      return async (about, ask) => {
        const last = lastIfQuiet(about);
        if (last === undefined || !confirmed.has(digestOfNode(about.node, last.seen))) return askAll(about, ask);
        last.verifiedAt = now();
        return asOfNow(last);
      };
    },
  };
}

/** An 8-character digest of a node's observation. It is the same on all workers, and changes only when the node changes. */
export function digestOfNode({ name }: Pick<NodeDeclaration, 'name'>, seen: NodeObservation): string {
  return hash('sha256', JSON.stringify([name, withoutTimes(seen)]), 'base64url').slice(0, 8);
}

/** Labels are left out, too: they are long, and never change for the same id. */
function withoutTimes(seen: NodeObservation): unknown {
  if (seen.state === 'unreachable') return seen.code;
  const containers = Object.values(seen.containers).map(({ upSeconds, spec: _spec, certificates: _all, ...rest }) => ({
    ...rest,
    isProven: upSeconds >= provenSeconds,
  }));
  return { ...seen, containers };
}

const hasReboots = memoByIdentity(({ reboots = {} }: ClusterRecords) => Object.keys(reboots).length > 0);

const keyOf = (cluster: string, node: string): string => `${cluster}/${node}`;

/**
 * Whether every look has to query this node. Safety rules read the state of present and former control planes, and of nodes that are
 * drained or repaired. A reboot begins only while few enough other nodes are unreachable.
 */
function isAlwaysAsked({ declaration, node, records }: Parameters<LookAtNode>[0]): boolean {
  if (!isLarge(declaration) || node.control_plane) return true;
  const { etcd, drains, repairs } = records;
  if (hasReboots(records)) return true;
  const members = etcd.state === 'never' ? undefined : etcd.memberships;
  const { name, address } = node;
  return [members?.[name], drains?.[name], repairs?.[address]].some((record) => record !== undefined);
}

/**
 * Whether the watch would notice a change. A node that has failed twice waits for the next full look even if its stream is open: a Docker
 * that hangs must not delay repairs on other nodes.
 */
function holdsUntilEvent({ seen, before }: LastLook, stream: EventStream): boolean {
  if (seen.state === 'unreachable') return stream === 'broken' || before === 'unreachable';
  return stream === 'open' && Object.values(seen.containers).every(({ health }) => health.state === 'healthy');
}

/** Container age, in seconds, at which its health port is probed for the last time, before the container counts as proven. */
const lastProbeSeconds = provenSeconds - 10;

/**
 * Seconds for which an observation is reused. Young containers are judged by their health ports, which send no event. So a node is queried
 * again whenever the uptime of a young container has tripled, and at `lastProbeSeconds`. That makes about five queries in a rollout,
 * instead of one per round.
 */
function validSeconds({ declaration, seen }: LastLook): number {
  const ages = seen.state === 'observed' ? Object.values(seen.containers).map(({ upSeconds }) => upSeconds) : [];
  const young = ages.filter((age) => age < lastProbeSeconds).map((age) => Math.min(2 * age, lastProbeSeconds - age));
  return Math.min(declaration.reconcile.interval_seconds, ...young);
}

/** Adds `seconds` to the uptime of each container: rules that give a kubelet time to register read its uptime. */
function olderBy(seconds: number, seen: NodeObservation): NodeObservation {
  if (seen.state === 'unreachable') return seen;
  const containers = Object.entries(seen.containers).map(
    ([name, one]) => [name, { ...one, upSeconds: one.upSeconds + seconds }] as const,
  );
  return { ...seen, containers: Object.fromEntries(containers) };
}
