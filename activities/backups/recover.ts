import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { appendFile, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { etcdDataDirectory } from '../../cluster/components/specs/etcd.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { knownNode } from '../../cluster/declaration/enrolled.ts';
import { CkeError } from '../../cluster/errors.ts';
import { mayRecoverFrom, type Survivor } from '../../cluster/backups/recovery.ts';
import { requireSnapshot } from './download.ts';
import { locationOfLocalPath, snapshotDirectory } from './snapshot-file.ts';
import { requireBootstrappedEtcd, requireLostQuorum, restoreActivities, type RestoreDeps } from './begin-restore.ts';
import type { RecoveryActivities, SurvivorsQuery } from '../contracts/operations.ts';
import type { EtcdClusters } from '../etcd/clusters.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { nodeTarget } from '../nodes/target.ts';
import { etcdAccessOf } from '../etcd/steps/access.ts';

interface RecoveryDeps extends RestoreDeps {
  etcd: Pick<EtcdClusters, 'observe' | 'statuses'>;
  nodes: Pick<Nodes, 'docker' | 'files'>;
  /** Sleeps for the given number of seconds. */
  pause: (seconds: number) => Promise<void>;
}

export function recoveryActivities(deps: RecoveryDeps): RecoveryActivities {
  const { declarations, store } = deps;
  const checkRecovery = async (query: SurvivorsQuery) => {
    const { cluster, from, place } = query;
    const { declaration } = await declarations.get(cluster, 'latest');
    const etcdRecord = requireBootstrappedEtcd(cluster, (await store.records.getEtcdRecord(cluster)).record);
    if (etcdRecord.state === 'started' && from !== undefined)
      throw restoreInProgressError(cluster, etcdRecord.restore?.place ?? 'a snapshot');
    // Require a lost quorum only before a restore begins. A repeated request must pass even if the restored members are already running.
    if (etcdRecord.state === 'done')
      await requireLostQuorum(deps, declaration, { order: { ...query, loss: 'accepted' }, known: etcdRecord });
    if (place !== undefined) await requireSnapshot(deps, declaration, place);
    const survivors = await observeMemberData(deps, declaration);
    if (from !== undefined) requireNewestSurvivor({ cluster, from }, survivors);
    return { declaration, survivors };
  };
  return {
    lookAtSurvivors: async (query) => (await checkRecovery(query)).survivors,
    async beginRecovery(request) {
      const { cluster, from, ...rest } = request;
      const { record } = await store.records.getEtcdRecord(cluster);
      // An earlier attempt of this activity already started the restore, but its Temporal worker crashed before reporting success.
      if (record.state === 'started' && record.restore?.place.endsWith(copySuffix(from))) return;
      const { declaration } = await checkRecovery(request);
      const place = locationOfLocalPath(await copyMemberDatabase(deps, declaration, from));
      await restoreActivities(deps).beginRestore({ cluster, ...rest, place, loss: 'accepted' });
    },
  };
}

/** File name suffix for a copy of a node's etcd database. */
const copySuffix = (node: string) => `-of-${node}.db`;

function restoreInProgressError(cluster: string, place: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `etcd of ${cluster} is already being restored from ${place}`,
    fix: 'to continue that restore: cke-client reconcile --wait',
    remedy: 'never',
  });
}

function requireNewestSurvivor({ cluster, from }: { cluster: string; from: string }, survivors: Survivor[]): void {
  const verdict = mayRecoverFrom(from, survivors);
  if (verdict.kind === 'allowed') return;
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `etcd of ${cluster} can't be recovered with the data of ${from}: ${verdict.because}`,
    fix: 'name the node with the highest raft index; if no node has data, restore a snapshot: cke-client etcd backups',
    remedy: 'never',
  });
}

async function observeMemberData(deps: RecoveryDeps, declaration: Declaration): Promise<Survivor[]> {
  const statuses = await deps.etcd.statuses(await etcdAccessOf(deps, declaration));
  const survivors = statuses.map(async ({ node, status }): Promise<Survivor> => {
    try {
      const member = await memberDataAccess(deps, declaration, node);
      if (member === undefined || (await member.files.directoryState(member.directory)) !== 'intact')
        return { node, data: 'gone' };
      const container = await member.docker.inspect('etcd');
      const process = container?.state === 'running' ? 'runs' : 'stopped';
      const index = status && { raftIndex: status.appliedIndex, revision: status.revision };
      return { node, data: 'there', directory: member.directory, process, ...index };
    } catch (error) {
      return { node, data: 'unknown', because: error instanceof Error ? error.message : 'unknown error' };
    }
  });
  return Promise.all(survivors);
}

/**
 * Returns the data directory of a node's etcd member, with clients for the node's files and Docker. Returns undefined if no member is
 * recorded for the node.
 */
async function memberDataAccess({ store, nodes }: RecoveryDeps, declaration: Declaration, name: string) {
  const { etcd, nodes: enrolled } = await store.records.all(declaration.name);
  const node = knownNode(declaration, name, enrolled);
  const membership = etcd.state === 'never' ? undefined : etcd.memberships[name];
  if (node === undefined || membership === undefined) return undefined;
  return {
    files: nodes.files(declaration, node),
    docker: nodes.docker(nodeTarget(declaration, node)),
    directory: etcdDataDirectory(declaration, membership.directory),
  };
}

/**
 * Seconds for which the database must stay unchanged before it is copied. A member without quorum stops writing once it has replayed its
 * log.
 */
const unchangedSeconds = 5;

/**
 * Copies the database file of an etcd member, even if the member does not serve clients. Appends the file's SHA-256 to the copy, as
 * etcd does for a snapshot. Returns the path of the copy.
 * @throws CkeError BackupFailed when something writes to the database during the copy
 */
async function copyMemberDatabase(deps: RecoveryDeps, declaration: Declaration, node: string): Promise<string> {
  const member = await memberDataAccess(deps, declaration, node);
  if (member === undefined) throw new RangeError(`${node} passed the recovery checks, but has no recorded etcd member`);
  const { files, directory } = member;
  const database = `${directory}/member/snap/db`;
  const snapshotDir = snapshotDirectory(declaration, deps.snapshots);
  const path = join(snapshotDir, `${new Date().toISOString().replaceAll(/[:.]/gu, '-')}${copySuffix(node)}`);
  const partial = `${path}.partial`;
  await mkdir(snapshotDir, { recursive: true, mode: 0o700 });
  try {
    const before = await files.stat(database);
    await deps.pause(unchangedSeconds);
    await files.downloadFile({ from: database, to: partial });
    const after = await files.stat(database);
    if (before.state !== 'file' || after.state !== 'file' || before.modifiedAt !== after.modifiedAt)
      throw databaseChangedError(node, database);
    const hash = createHash('sha256');
    await pipeline(createReadStream(partial), hash);
    await appendFile(partial, hash.digest());
    await rename(partial, path);
    return path;
  } finally {
    await rm(partial, { force: true });
  }
}

function databaseChangedError(node: string, database: string): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `${database} on ${node} changed while it was being copied`,
    node,
    want: `no change for ${unchangedSeconds} s: a member without a quorum writes nothing`,
    remedy: 'retry',
  });
}
