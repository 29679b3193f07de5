import { etcdRestoreName, etcdRestoreSpec, restorePaths } from '../../cluster/components/specs/etcd-restore.ts';
import { etcdDataDirectory } from '../../cluster/components/specs/etcd.ts';
import { etcdMembershipOf } from '../../cluster/etcd/membership/etcd-membership.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { EtcdRestore } from '../../cluster/observation.ts';
import { openSnapshotFile, type SnapshotFile } from './snapshot-file.ts';
import type { NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { NodeAccess } from '../nodes/node-lookup.ts';
import { requireOwnedAndNotNewer, matchesSpec } from '../components/containers.ts';
import type { EtcdDeps } from '../etcd/steps/access.ts';
import { staleMembershipError } from '../etcd/steps/bootstrap.ts';
import { stopAndRemove } from '../components/stop-and-remove.ts';

/** Stops the node's API server and old etcd member, because the restore would discard any write that they accept from now on. */
export async function stopForRestore({ nodeLookup, store, fence }: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const host = await nodeLookup.declared(mandate);
  await requireRestoreInProgress(store, mandate);
  for (const component of ['kube-apiserver', 'etcd'] as const) {
    const existing = await host.docker.inspect(component);
    if (existing === undefined) continue;
    const wanted = await host.wanted(component);
    if (component === 'etcd' && matchesSpec(wanted, existing)) continue;
    requireOwnedAndNotNewer({ ...mandate, component }, existing);
    const { stop_seconds: seconds } = wanted.container;
    await stopAndRemove({ docker: host.docker, fence, mandate, containerId: existing.id, seconds });
  }
}

/**
 * Restores the member's data directory from the snapshot. The data is written under a temporary name, and renamed when it is complete.
 * After an interruption, the next attempt starts over.
 */
export async function restoreDirectory(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  const { nodeLookup, store, fence } = deps;
  const host = await nodeLookup.declared(mandate);
  const { declaration, node, files } = host;
  const { restore, records } = await requireRestoreInProgress(store, mandate);
  const membership = etcdMembershipOf({ declaration, observation: { records }, node });
  if (membership?.start !== 'first') throw staleMembershipError(mandate.node);
  const directory = etcdDataDirectory(declaration, membership.directory);
  const {
    volume,
    snapshot: snapshotCopy,
    unfinished: temporaryDirectory,
  } = restorePaths(declaration, membership.directory);
  if ((await files.directoryState(directory)) === 'intact') {
    await fence.mayAct(mandate);
    await files.removeTree(snapshotCopy);
    return;
  }
  const snapshot = await openVerifiedSnapshot(restore);
  await removeLeftoverRestoreContainer(deps, host, mandate);
  await fence.mayAct(mandate);
  await files.makeDirectories([{ path: volume, mode: '0700' }]);
  await files.removeTree(temporaryDirectory);
  await files.uploadFile({ from: snapshot.path, bytes: snapshot.bytes, to: snapshotCopy });
  await runEtcdutlRestore(deps, host, { mandate, spec: etcdRestoreSpec({ declaration, node, membership }) });
  await fence.mayAct(mandate);
  await files.renamePath({ from: temporaryDirectory, to: directory });
  if ((await files.directoryState(directory)) !== 'intact') throw emptyAfterRestore(mandate.node, directory);
  await files.removeTree(snapshotCopy);
}

/** Returns the restore in progress, and the cluster's records. @throws CkeError StalePlan if no restore is in progress */
async function requireRestoreInProgress(store: EtcdDeps['store'], { cluster, node }: NodeMandate) {
  const records = await store.records.all(cluster);
  const { etcd } = records;
  if (etcd.state !== 'started' || etcd.restore === undefined) throw staleMembershipError(node);
  return { restore: etcd.restore, records };
}

/** Opens the snapshot and checks its digest, because all members must restore the same data. @throws CkeError BackupFailed */
async function openVerifiedSnapshot({ place: location, digest }: EtcdRestore): Promise<SnapshotFile> {
  const snapshot = await openSnapshotFile(location);
  if (snapshot.digest === digest) return snapshot;
  throw new CkeError({
    code: 'BackupFailed',
    message: `${location} has changed since the restore began`,
    got: `SHA-256 ${snapshot.digest.slice(0, 16)}…`,
    want: `SHA-256 ${digest.slice(0, 16)}…`,
    fix: 'put the original snapshot back, or start over: cke-client etcd restore PLACE',
    remedy: 'never',
  });
}

/** The exit code that `waitForExit` returns if somebody has removed the container. */
const removedExitCode = -1;

interface EtcdutlRestoreInput {
  mandate: NodeMandate;
  spec: ReturnType<typeof etcdRestoreSpec>;
}

async function runEtcdutlRestore(
  deps: EtcdDeps,
  host: NodeAccess,
  { mandate, spec }: EtcdutlRestoreInput,
): Promise<void> {
  const { docker, pull } = host;
  if (!(await docker.hasImage(spec.image))) await pull(spec.image);
  await deps.fence.mayAct(mandate);
  const labels = { 'cke.cluster': mandate.cluster, 'cke.component': etcdRestoreName };
  const { id } = await docker.create({ name: etcdRestoreName, spec, labels });
  await docker.start(id);
  const code = await waitForExit(deps, host, id);
  const logLines = code === 0 ? [] : await docker.logs(id, 3);
  await docker.remove(id);
  if (code === 0) return;
  throw new CkeError({
    code: 'BackupFailed',
    message: `etcdutl on ${mandate.node} failed to create a data directory from the snapshot: exit code ${code}`,
    node: mandate.node,
    got: logLines.join(' | ').slice(0, 500),
    remedy: 'retry',
  });
}

/** If an interrupted attempt left its etcdutl container behind, waits for that container to exit and removes it. */
async function removeLeftoverRestoreContainer(deps: EtcdDeps, host: NodeAccess, mandate: NodeMandate): Promise<void> {
  const leftover = await host.docker.inspect(etcdRestoreName);
  if (leftover === undefined) return;
  await waitForExit(deps, host, leftover.id);
  await deps.fence.mayAct(mandate);
  await host.docker.remove(leftover.id);
}

/** Waits for a container to exit, and returns its exit code. */
async function waitForExit({ pause }: EtcdDeps, { docker }: NodeAccess, id: string): Promise<number> {
  for (;;) {
    const found = await docker.inspect(id);
    if (found === undefined || found.state !== 'running') return found?.exitCode ?? removedExitCode;
    await pause(1);
  }
}

/** The error for a restored directory that has no data. etcd would bootstrap an empty cluster on such a directory. */
function emptyAfterRestore(node: string, directory: string): CkeError {
  return new CkeError({
    code: 'BackupFailed',
    message: `${directory} on ${node} has no data after the restore: another restore attempt interfered`,
    node,
    remedy: 'retry',
  });
}
