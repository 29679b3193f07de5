import { etcdNodes } from '../../cluster/decide/etcd-nodes.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ObservedEtcd } from '../../cluster/etcd/quorum.ts';
import type { Verdict } from '../../cluster/etcd/verdict.ts';
import type { OwnCredentials } from '../credentials.ts';
import type { AcceptedDeclarations } from '../declarations.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import { knownMembersOf } from '../etcd/observe.ts';
import type { Fence } from '../fence.ts';
import type { Store } from '../store/store.ts';
import type { Places } from './places.ts';

/** Maximum number of looks while waiting, one per second. Together they take twice the time for which members have to be stable (I-04). */
const mostLooks = 20;
const longestMilliseconds = 30_000;

export interface EtcdPorts {
  places: Places;
  fence: Fence;
  declarations: AcceptedDeclarations;
  store: Pick<Store, 'records'>;
  etcd: EtcdClusters;
  credentials: OwnCredentials;
  /** Waits for some seconds. */
  pause: (seconds: number) => Promise<void>;
}

/** How to reach a cluster's etcd, including members on former control planes. */
export async function access(
  { credentials, store }: Pick<EtcdPorts, 'credentials' | 'store'>,
  declaration: Declaration,
) {
  const records = await store.records.all(declaration.name);
  return {
    cluster: declaration.name,
    nodes: etcdNodes(declaration, records),
    credentials: await credentials.etcd(declaration),
    knownMembers: knownMembersOf(records.etcd),
  };
}

/** @throws CkeError EtcdUnavailable */
export async function observedEtcd(
  ports: Pick<EtcdPorts, 'credentials' | 'store' | 'etcd'>,
  declaration: Declaration,
): Promise<ObservedEtcd> {
  const etcd = await ports.etcd.observe(await access(ports, declaration));
  if (etcd.state === 'observed') return etcd;
  throw new CkeError({
    code: 'EtcdUnavailable',
    message: `etcd of ${declaration.name} can't be observed: ${etcd.because}`,
    remedy: 'retry',
  });
}

interface Waiting {
  observe: () => Promise<ObservedEtcd>;
  /** The rule for the planned change. */
  may: (etcd: ObservedEtcd) => Verdict;
  /** Waits for some seconds. */
  pause: (seconds: number) => Promise<void>;
}

/**
 * Observes etcd until a rule allows the change, refuses it for good, or 20 s have passed. The plan found the change allowed a moment ago.
 * But a member may have been slow since, or this worker may have just started and not know for how long the members have been stable
 * (I-04, I-07, I-09).
 */
export async function onceTimeAllows({ observe, may, pause }: Waiting): Promise<ObservedEtcd> {
  const begun = performance.now();
  for (let look = 1; ; look += 1) {
    const etcd = await observe();
    const isLast = look === mostLooks || performance.now() - begun > longestMilliseconds;
    if (isLast || !mayPass(may(etcd))) return etcd;
    await pause(1);
  }
}

const mayPass = (verdict: Verdict): boolean =>
  verdict.kind === 'unknown' || (verdict.kind === 'refused' && verdict.cure === 'time');

interface Steady extends Pick<Waiting, 'may'> {
  ports: EtcdPorts;
  declaration: Declaration;
}

/** @throws CkeError EtcdUnavailable */
export function steadyEtcd({ ports, declaration, may }: Steady): Promise<ObservedEtcd> {
  return onceTimeAllows({ observe: () => observedEtcd(ports, declaration), may, pause: ports.pause });
}
