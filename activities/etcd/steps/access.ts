import { etcdNodes } from '../../../cluster/etcd/etcd-nodes.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { ObservedEtcd } from '../../../cluster/etcd/quorum.ts';
import type { Verdict } from '../../../cluster/etcd/verdict.ts';
import type { OwnCredentials } from '../../access/own-credentials.ts';
import type { AcceptedDeclarations } from '../../reconcile/declarations.ts';
import type { EtcdClusters } from '../clusters.ts';
import { knownMembersOf } from '../observe.ts';
import type { Fence } from '../../fence.ts';
import type { Store } from '../../store/store.ts';
import type { NodeLookup } from '../../nodes/node-lookup.ts';

/** Members must be stable for 10 s before a change (I-04). Observations are 1 s apart, so this limit allows twice that time. */
const maxObservations = 20;
const timeoutMilliseconds = 30_000;

export interface EtcdDeps {
  nodeLookup: NodeLookup;
  fence: Fence;
  declarations: AcceptedDeclarations;
  store: Pick<Store, 'records'>;
  etcd: EtcdClusters;
  credentials: OwnCredentials;
  /** Waits for some seconds. */
  pause: (seconds: number) => Promise<void>;
}

/** Returns the nodes and credentials needed to connect to a cluster's etcd. Members on former control planes are included. */
export async function etcdAccessOf(
  { credentials, store }: Pick<EtcdDeps, 'credentials' | 'store'>,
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

/** Observes etcd once. @throws CkeError EtcdUnavailable */
export async function observeEtcdOrThrow(
  deps: Pick<EtcdDeps, 'credentials' | 'store' | 'etcd'>,
  declaration: Declaration,
): Promise<ObservedEtcd> {
  const etcd = await deps.etcd.observe(await etcdAccessOf(deps, declaration));
  if (etcd.state === 'observed') return etcd;
  throw new CkeError({
    code: 'EtcdUnavailable',
    message: `etcd of ${declaration.name} can't be observed: ${etcd.because}`,
    remedy: 'retry',
  });
}

interface WaitInput {
  observe: () => Promise<ObservedEtcd>;
  /** The safety rule that decides whether the planned change is allowed. */
  may: (etcd: ObservedEtcd) => Verdict;
  /** Waits for some seconds. */
  pause: (seconds: number) => Promise<void>;
}

/**
 * Observes etcd until the safety rule (`may`) allows the change or refuses it permanently. Gives up after 20 observations or 30 s.
 * Returns the last observation, even if the change is still not allowed.
 * The plan allowed the change a moment ago, but waiting may still be necessary. A member may have been slow since then. Or this worker may
 * have just started, and not know yet how long the members have been stable (I-04, I-07, I-09).
 */
export async function pollUntilAllowed({ observe, may, pause }: WaitInput): Promise<ObservedEtcd> {
  const startedAt = performance.now();
  for (let attempt = 1; ; attempt += 1) {
    const etcd = await observe();
    const isLast = attempt === maxObservations || performance.now() - startedAt > timeoutMilliseconds;
    if (isLast || !isWorthWaiting(may(etcd))) return etcd;
    await pause(1);
  }
}

const isWorthWaiting = (verdict: Verdict): boolean =>
  verdict.kind === 'unknown' || (verdict.kind === 'refused' && verdict.cure === 'time');

interface ObserveUntilAllowedInput extends Pick<WaitInput, 'may'> {
  deps: EtcdDeps;
  declaration: Declaration;
}

/** Runs `pollUntilAllowed` against the cluster's etcd. @throws CkeError EtcdUnavailable */
export function observeEtcdUntilAllowed({ deps, declaration, may }: ObserveUntilAllowedInput): Promise<ObservedEtcd> {
  return pollUntilAllowed({ observe: () => observeEtcdOrThrow(deps, declaration), may, pause: deps.pause });
}
