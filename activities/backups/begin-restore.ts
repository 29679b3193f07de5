import { controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { quorum } from '../../cluster/etcd/quorum.ts';
import { mayRestore, type RestoreFacts } from '../../cluster/backups/restore.ts';
import type { EtcdMember, EtcdRecord, Membership } from '../../cluster/observation.ts';
import { downloadSnapshot, isInBucket, pathOfDownload, type DownloadDeps } from './download.ts';
import { removeDownloadedSnapshot, openSnapshotFile, locationOfLocalPath, type SnapshotFile } from './snapshot-file.ts';
import type { RestoreActivities, RestoreOrder } from '../contracts/operations.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { runningMembers, unreachableControlPlanesError } from './running-members.ts';
import { etcdAccessOf } from '../etcd/steps/access.ts';
import { newBootstrapRecord } from '../etcd/membership/first-membership.ts';
import type { Store } from '../store/store.ts';

export interface RestoreDeps extends DownloadDeps {
  store: Pick<Store, 'records' | 'epochs'>;
  declarations: AcceptedDeclarations;
  etcd: Pick<EtcdClusters, 'observe'>;
  nodes: Pick<Nodes, 'docker'>;
  credentials: OwnCredentials;
}

type ExistingEtcdRecord = Exclude<EtcdRecord, { state: 'never' }>;

/**
 * Creates the activity that requests a restore. The activity only writes the request into the cluster's `EtcdRecord`, in the management
 * etcd. The next operation carries out the restore, and a later operation can resume it.
 */
export function restoreActivities(deps: RestoreDeps): RestoreActivities {
  return {
    async beginRestore(order) {
      const { declaration } = await deps.declarations.get(order.cluster, 'latest');
      if (isInBucket(order.place)) return beginFromBucket(deps, declaration, order);
      return recordRestoreRequest(deps, declaration, { order, snapshot: await openSnapshotFile(order.place) });
    },
  };
}

/** Begins a restore from a snapshot in the S3 bucket. The downloaded snapshot is kept until the restore is done or refused. */
async function beginFromBucket(deps: RestoreDeps, declaration: Declaration, order: RestoreOrder): Promise<void> {
  const { cluster } = order;
  const place = locationOfLocalPath(pathOfDownload(deps, declaration, order.place));
  const etcdRecord = requireBootstrappedEtcd(cluster, (await deps.store.records.getEtcdRecord(cluster)).record);
  const isAlreadyRequested = etcdRecord.state === 'started' && etcdRecord.restore?.place === place;
  // Check the quorum first, so that gigabytes are not downloaded for a restore that is then refused.
  if (!isAlreadyRequested) await requireLostQuorum(deps, declaration, { order, known: etcdRecord });
  const snapshot = await downloadSnapshot(deps, declaration, order.place);
  try {
    await recordRestoreRequest(deps, declaration, { order: { ...order, place }, snapshot });
  } catch (error) {
    if (!isAlreadyRequested) await removeDownloadedSnapshot(place);
    throw error;
  }
}

interface RestoreInput {
  order: RestoreOrder;
  snapshot: SnapshotFile;
}

async function recordRestoreRequest(
  deps: RestoreDeps,
  declaration: Declaration,
  { order, snapshot }: RestoreInput,
): Promise<void> {
  const { cluster, place, by } = order;
  const { store } = deps;
  const { record, version } = await store.records.getEtcdRecord(cluster);
  const etcdRecord = requireBootstrappedEtcd(cluster, record);
  if (etcdRecord.state === 'started' && etcdRecord.restore?.digest === snapshot.digest) {
    if (etcdRecord.restore.place === place) return;
    // The same snapshot is now at another location, because another worker took over the restore or the file was moved.
    const moved: EtcdRecord = { ...etcdRecord, restore: { ...etcdRecord.restore, place } };
    await store.records.putEtcdRecord(cluster, moved, { version, epoch: await store.epochs.current(cluster) });
    return;
  }
  await requireLostQuorum(deps, declaration, { order, known: etcdRecord });
  // Acquiring a new fencing epoch locks out running operations, whose changes would be lost in the restore.
  const epoch = await store.epochs.acquire(cluster);
  const { token, memberships } = newBootstrapRecord(declaration);
  const requested: EtcdRecord = {
    state: 'started',
    token,
    memberships: { ...formerMemberships(declaration, etcdRecord), ...memberships },
    restore: {
      place,
      digest: snapshot.digest,
      by,
      at: new Date().toISOString(),
      before: preRestoreDirectories(etcdRecord),
    },
  };
  await store.records.putEtcdRecord(cluster, requested, { version, epoch });
}

/** Marks the members on former control planes as removed. They are cleaned up once their nodes are reachable. */
function formerMemberships(declaration: Declaration, { memberships }: ExistingEtcdRecord): Record<string, Membership> {
  const declared = new Set(controlPlaneNames(declaration));
  const former = Object.entries(memberships).filter(([name]) => !declared.has(name));
  return Object.fromEntries(former.map(([name, one]) => [name, { ...one, state: 'removed' as const }]));
}

/**
 * Returns the directories that held the cluster's data before the restore. If an earlier restore is unfinished, returns the directories
 * from before that restore, because the unfinished restore's own directories hold no data.
 */
function preRestoreDirectories({ state, memberships, restore }: ExistingEtcdRecord): Record<string, string> {
  if (state === 'started' && restore !== undefined) return restore.before;
  return Object.fromEntries(Object.entries(memberships).map(([node, { directory }]) => [node, directory]));
}

interface QuorumCheck {
  order: Omit<RestoreOrder, 'place' | 'by'>;
  /** The cluster's `EtcdRecord`, as read from the management etcd. */
  known: ExistingEtcdRecord;
}

/**
 * Checks that etcd may be restored: its quorum must be lost, and a person must have accepted the loss of writes.
 * @throws CkeError QuorumAtRisk with the member counts, or an error that names the unreachable nodes
 */
export async function requireLostQuorum(
  deps: RestoreDeps,
  declaration: Declaration,
  check: QuorumCheck,
): Promise<void> {
  requireRestoreAllowed(check.order, await observeRestoreFacts(deps, declaration, check));
}

/**
 * Collects the facts about etcd's quorum. A restore needs all declared control planes, so this throws if any is unreachable, unless etcd
 * still has its quorum. In that case, the caller refuses the restore as unnecessary.
 * @throws CkeError that names the unreachable control planes
 */
async function observeRestoreFacts(
  deps: RestoreDeps,
  declaration: Declaration,
  { order, known }: QuorumCheck,
): Promise<RestoreFacts> {
  const { loss, lost = [] } = order;
  const commonFacts = { snapshotRevision: undefined, currentRevision: undefined, loss };
  const { running, silent: unreachable } = await runningMembers(deps, declaration, lost);
  const etcd = await deps.etcd.observe(await etcdAccessOf(deps, declaration));
  const voters = etcd.state === 'observed' ? countLiveVoters(etcd.members, running) : undefined;
  if (unreachable.length > 0 && (voters === undefined || voters.synced < quorum(voters.total)))
    throw unreachableControlPlanesError(declaration.name, unreachable, lost);
  if (voters !== undefined) return { ...commonFacts, voters };
  const total = Object.values(known.memberships).filter(({ state }) => state !== 'removed').length;
  // If a majority of the members is running but can't be queried, etcd may still have a quorum, so a person has to check first. The
  // majority is computed from `total - 1`, because one of the recorded members may be a learner, which has no vote.
  if (running.length >= quorum(Math.max(1, total - 1))) return { ...commonFacts, voters: undefined, running };
  return { ...commonFacts, voters: { synced: running.length, total } };
}

/**
 * Counts all voters, and the voters that are in sync. A running voter without a CORRUPT alarm counts as in sync even if this worker
 * can't reach it, because its peers may still reach it. `members` was just read through a quorum, which shows that etcd still works.
 */
function countLiveVoters(
  members: readonly EtcdMember[],
  running: readonly string[],
): { synced: number; total: number } {
  const voters = members.filter(({ role }) => role === 'voter');
  const alive = voters.filter(
    ({ sync, node, alarms }) =>
      sync === 'synced' || (!alarms.includes('CORRUPT') && node !== undefined && running.includes(node)),
  );
  return { synced: alive.length, total: voters.length };
}

/** @throws CkeError QuorumAtRisk */
function requireRestoreAllowed({ cluster }: QuorumCheck['order'], facts: RestoreFacts): void {
  const verdict = mayRestore(facts);
  if (verdict.kind === 'allowed') return;
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `etcd of ${cluster} is not restored: ${verdict.because}`,
    fix:
      mayRestore({ ...facts, loss: 'accepted' }).kind === 'allowed'
        ? 'a restore discards all writes made after the snapshot; to accept that, add --accept-loss'
        : 'cke-client status shows the state of the members; no restore is needed while etcd has its quorum',
    remedy: 'never',
  });
}

export function requireBootstrappedEtcd(cluster: string, record: EtcdRecord): ExistingEtcdRecord {
  if (record.state === 'done' || (record.state === 'started' && record.restore !== undefined)) return record;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `${cluster} has no etcd to restore yet`,
    fix: 'cke-client reconcile --wait builds the cluster, including its etcd',
    remedy: 'never',
  });
}
