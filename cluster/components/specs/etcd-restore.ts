import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import type { EtcdMembershipSpec } from '../definition.ts';
import type { ContainerSpec } from '../spec.ts';
import { etcdDataRoot, initialCluster, peerUrl } from './etcd.ts';

/** Name of the container that creates a data directory from a snapshot; it is removed once it has exited. */
export const etcdRestoreName = 'cke-etcd-restore';

interface RestoreInput {
  declaration: Declaration;
  node: NodeDeclaration;
  membership: Extract<EtcdMembershipSpec, { start: 'first' }>;
}

/**
 * Returns the paths that a restore uses on the node: the snapshot and a temporary data directory. The directory is renamed once the
 * restore has filled it (W-09).
 */
export function restorePaths(declaration: Pick<Declaration, 'options'>, directory: string) {
  const volume = etcdDataRoot(declaration);
  return { volume, snapshot: `${volume}/${directory}.db`, unfinished: `${volume}/${directory}.unfinished` };
}

/**
 * Before the restore, etcd's clients may have seen revisions that are newer than the snapshot. The restore raises etcd's revision past
 * them and marks them compacted, so that the clients rebuild their caches.
 */
const revisionBumpArgs = ['--bump-revision=1000000000', '--mark-compacted'];

/** Returns the container that creates one member's data directory from a snapshot. The container runs `etcdutl` from the etcd image. */
export function etcdRestoreSpec({ declaration, node, membership }: RestoreInput): ContainerSpec {
  const { volume, snapshot, unfinished } = restorePaths(declaration, membership.directory);
  return {
    image: declaration.images.etcd,
    command: [
      'etcdutl',
      'snapshot',
      'restore',
      snapshot,
      `--data-dir=${unfinished}`,
      `--name=${node.address}`,
      `--initial-cluster=${initialCluster(membership.members)}`,
      `--initial-cluster-token=${membership.token}`,
      `--initial-advertise-peer-urls=${peerUrl(node.address)}`,
      ...revisionBumpArgs,
    ],
    env: {},
    mounts: [{ source: volume, destination: volume, access: 'rw', source_kind: 'required' }],
    tmpfs: [],
    privilege: 'none',
    pid: 'container',
    restart: 'no',
    stop_seconds: 10,
  };
}
