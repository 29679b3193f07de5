import type { DrainPurpose } from '../../cluster/observation.ts';
import type { Protection, RefusedEviction } from './drain.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { ApiServers } from '../kubernetes/servers.ts';
import type { Store } from '../store/store.ts';

interface DrainContext {
  servers: ApiServers;
  node: string;
  /** The operation's sequence number, which is passed along with each write of the drain record. */
  epoch: number;
  records: Store['records'];
}

interface EvictionInput extends DrainContext {
  purpose: DrainPurpose;
  kubernetes: Pick<Kubernetes, 'evictPods' | 'schedulability'>;
  /** Selects the protected pods; see `evictPodsAt`. If absent, only PodDisruptionBudgets limit evictions. */
  protection?: Protection;
  /** Called right before the drain is recorded. Throws if the caller may no longer make changes. */
  mayAct: () => Promise<void>;
}

/** Runs one pass of a drain: records the drain, cordons the node, and tries once to evict each pod. Returns the refused evictions. */
export async function runRecordedDrainPass(input: EvictionInput): Promise<RefusedEviction[]> {
  const { servers, node, purpose, records, kubernetes, protection } = input;
  const { cluster } = servers;
  const { drain: recorded } = await records.ofNode(cluster, node);
  const at = new Date().toISOString();
  const { since = at, before = await kubernetes.schedulability({ ...servers, node }) } = recorded ?? {};
  await input.mayAct();
  // Record the drain first. Otherwise, after a crash, it would look as if a person had cordoned the node.
  await records.putDrain(cluster, node, { refused: [], ...recorded, purpose, before, since, at }, input);
  const refused = await kubernetes.evictPods({ ...servers, node, ...(protection && { protection }) });
  const passCount = (recorded?.asked ?? 0) + 1;
  await records.putDrain(cluster, node, { purpose, before, since, at, refused, asked: passCount }, input);
  return refused;
}

interface UncordonInput extends DrainContext {
  kubernetes: Pick<Kubernetes, 'uncordon'>;
  mayAct: () => Promise<void>;
}

/** Ends a recorded drain. Uncordons the node, unless a person had cordoned it before the drain. */
export async function endRecordedDrain({
  servers,
  node,
  epoch,
  records,
  kubernetes,
  mayAct,
}: UncordonInput): Promise<void> {
  const { drain } = await records.ofNode(servers.cluster, node);
  if (drain === undefined) return;
  await mayAct();
  if (drain.before !== 'cordoned') await kubernetes.uncordon({ ...servers, node });
  await records.removeDrain(servers.cluster, node, { epoch });
}
