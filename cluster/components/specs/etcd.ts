import { certificateRequest } from '../../certificates/catalogue.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { fileRootMount } from '../container.ts';
import type { ComponentDefinition, EtcdMembershipSpec } from '../definition.ts';
import { wildcardAddress, endpoint, ports } from '../endpoint.ts';
import { authorityFile, certificatePair } from '../files.ts';

/** The host directory that contains all etcd data directories of a node. */
export function etcdDataRoot({ options }: Pick<Declaration, 'options'>): string {
  return `/var/lib/${options.etcd.volume_name}`;
}

/**
 * The host path of a member's data directory. A node gets a new directory each time it joins etcd, so that a member never starts with
 * another member's data.
 */
export function etcdDataDirectory(declaration: Pick<Declaration, 'options'>, directory: string): string {
  return `${etcdDataRoot(declaration)}/${directory}`;
}

/** The etcd member of a control plane. The member's name is the node's address, as in the runbooks of Cybozu's CKE. */
export const etcd: ComponentDefinition = {
  runs: 'always',
  healthPort: 'none',
  parts({ declaration, node, membership }) {
    if (membership === undefined) throw new RangeError(`the etcd of ${node.name} needs a membership`);
    const data = etcdDataDirectory(declaration, membership.directory);
    return {
      container: {
        binary: 'etcd',
        args: [...memberArgs(node), ...tlsArgs, ...corruptionArgs, ...initialArgs(node, membership)],
        mounts: [
          { source: data, destination: '/var/lib/etcd', access: 'rw', source_kind: 'required' },
          fileRootMount('/etc/etcd'),
        ],
        restart: membership.start === 'settled' ? 'always' : 'no',
        stop_seconds: 30,
      },
      root: '/etc/etcd',
      files: [
        ...certificatePair('/etc/etcd/pki/server', certificateRequest({ kind: 'etcd-server', declaration, node })),
        ...certificatePair('/etc/etcd/pki/peer', certificateRequest({ kind: 'etcd-peer', declaration, node })),
        authorityFile('/etc/etcd/pki/ca-client.crt', 'etcd-client', declaration),
        authorityFile('/etc/etcd/pki/ca-peer.crt', 'etcd-peer', declaration),
      ],
    };
  },
};

function memberArgs({ address }: NodeDeclaration): string[] {
  const any = wildcardAddress(address);
  return [
    `--name=${address}`,
    '--data-dir=/var/lib/etcd',
    `--listen-peer-urls=https://${endpoint(any, ports.etcdPeer)}`,
    `--listen-client-urls=https://${endpoint(any, ports.etcdClient)}`,
    `--advertise-client-urls=https://${endpoint(address, ports.etcdClient)}`,
    `--initial-advertise-peer-urls=${peerUrl(address)}`,
  ];
}

const tlsArgs = [
  '--cert-file=/etc/etcd/pki/server.crt',
  '--key-file=/etc/etcd/pki/server.key',
  '--client-cert-auth=true',
  '--trusted-ca-file=/etc/etcd/pki/ca-client.crt',
  '--peer-cert-file=/etc/etcd/pki/peer.crt',
  '--peer-key-file=/etc/etcd/pki/peer.key',
  '--peer-client-cert-auth=true',
  '--peer-trusted-ca-file=/etc/etcd/pki/ca-peer.crt',
];

const corruptionArgs = [
  '--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true',
  '--corrupt-check-time=3h',
  '--strict-reconfig-check=true',
];

const settledFlagPrefix = '--initial-cluster=settled=';

/**
 * Whether the spec text belongs to a `settled` member. Such a member exits with an error if its data directory is empty, instead of
 * bootstrapping a cluster (W-06).
 */
export const isSettledSpec = (spec: string): boolean => spec.includes(settledFlagPrefix);

/**
 * A settled member gets an `--initial-cluster` that does not list the member itself. etcd ignores the flag if the data directory has data,
 * but if the directory is empty, etcd can't find itself in the list and refuses to start (W-06).
 */
function initialArgs({ address }: NodeDeclaration, membership: EtcdMembershipSpec): string[] {
  if (membership.start === 'settled') return [`${settledFlagPrefix}${peerUrl(loopback(address))}`];
  return [
    `--initial-cluster=${initialCluster(membership.members)}`,
    `--initial-cluster-token=${membership.token}`,
    `--initial-cluster-state=${membership.cluster}`,
  ];
}

/** The value of `--initial-cluster`: the members of a new cluster, or of the existing cluster that is joined. */
export function initialCluster(members: { name: string; address: string }[]): string {
  return members.map(({ name, address }) => `${name}=${peerUrl(address)}`).join(',');
}

function loopback(address: string): string {
  return address.includes(':') ? '::1' : '127.0.0.1';
}

/** The peer URL that a member on this address has in the member list. */
export function peerUrl(address: string): string {
  return `https://${endpoint(address, ports.etcdPeer)}`;
}
