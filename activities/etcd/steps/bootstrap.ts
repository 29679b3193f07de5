import { etcdDataDirectory } from '../../../cluster/components/specs/etcd.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type { EtcdRecord } from '../../../cluster/observation.ts';
import { removeDownloadedSnapshot } from '../../backups/snapshot-file.ts';
import type { Mandate, NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import type { EtcdDeps } from './access.ts';
import { awaitAllSynced } from './sync.ts';
import { newBootstrapRecord } from '../membership/first-membership.ts';

export interface BootstrapDeps extends EtcdDeps {
  /** Records how Secrets will be encrypted, unless that is recorded already. */
  recordEncryption(declaration: Declaration): Promise<void>;
}

/**
 * Records the token and the initial members of a new etcd cluster. The record is written before the first etcd process starts (W-04), so
 * an interrupted bootstrap continues with the same token.
 */
export async function recordBootstrap(deps: BootstrapDeps, mandate: Mandate): Promise<void> {
  const { store, fence, declarations } = deps;
  const { record, version } = await store.records.getEtcdRecord(mandate.cluster);
  if (record.state !== 'never') return;
  const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
  const initial: EtcdRecord = { state: 'started', ...newBootstrapRecord(declaration) };
  await fence.mayAct(mandate);
  await deps.recordEncryption(declaration);
  await store.records.putEtcdRecord(mandate.cluster, initial, { version, epoch: mandate.epoch });
}

export async function createDataDirectory({ nodeLookup, store, fence }: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { declaration, files } = await nodeLookup.declared(mandate);
  const { record } = await store.records.getEtcdRecord(mandate.cluster);
  const membership = record.state === 'never' ? undefined : record.memberships[mandate.node];
  if (membership?.state !== 'first-start') throw staleMembershipError(mandate.node);
  await fence.mayAct(mandate);
  await files.makeDirectories([{ path: etcdDataDirectory(declaration, membership.directory), mode: '0700' }]);
}

/**
 * Waits until all initial members are in sync, then records their memberships as `settled`, which means that their first start is over.
 */
export async function concludeBootstrap(deps: EtcdDeps, mandate: Mandate): Promise<void> {
  const members = await awaitAllSynced(deps, mandate);
  const { record, version } = await deps.store.records.getEtcdRecord(mandate.cluster);
  if (record.state !== 'started') return;
  const memberships = Object.fromEntries(
    Object.entries(record.memberships).map(([name, membership]) => {
      if (membership.state === 'removed') return [name, membership];
      const memberId = members.find(({ node }) => node === name)?.id;
      return [name, { ...membership, state: 'settled' as const, ...(memberId !== undefined && { memberId }) }];
    }),
  );
  await deps.fence.mayAct(mandate);
  // After a restore, every member has its data by now, so the downloaded snapshot is no longer needed.
  if (record.restore) await removeDownloadedSnapshot(record.restore.place);
  const done: EtcdRecord = { ...record, state: 'done', memberships };
  await deps.store.records.putEtcdRecord(mandate.cluster, done, { version, epoch: mandate.epoch });
}

/** The error when the recorded membership has changed since the step was planned. */
export function staleMembershipError(node: string): CkeError {
  return new CkeError({
    code: 'StalePlan',
    message: `${node} no longer has the etcd membership state that this step was planned for`,
    node,
    remedy: 'never',
  });
}
