import { converged, declare } from '../../../../cluster/reconcile/testing/fleet.ts';
import type { ObservedEtcd } from '../../../../cluster/etcd/quorum.ts';
import type { EtcdRecord, Membership, ObservedNode } from '../../../../cluster/observation.ts';
import type { EtcdDeps } from '../../steps/access.ts';

export interface FakeEtcdState {
  etcd: ObservedEtcd;
  /** The recorded memberships, by node name. */
  memberships: Record<string, Membership>;
  /** The state of the etcd container on every node. If omitted, the nodes have no etcd container. */
  container?: 'running' | 'exited';
  /** The value of the container's `cke.spec` label. */
  spec?: string;
  /** The state of etcd's data directory on every node. */
  directory?: ObservedNode['etcdDirectory'];
  /** Data directories that no membership names. Each is found once. */
  leftovers?: string[];
}

const { declaration } = converged(declare());
export const mandate = { cluster: declaration.name, revision: 1, epoch: 7 };

/**
 * Returns fake dependencies for the etcd activities, and `happened`, a log of the changes that the activities make.
 * Only cp-1 to cp-3 are declared.
 */
export function fakeEtcdDeps({
  etcd,
  memberships,
  container,
  spec = '',
  directory = 'intact',
  leftovers = [],
}: FakeEtcdState) {
  const happened: string[] = [];
  const recordCall = (name: string) => async (what?: unknown) => {
    happened.push(`${name} ${JSON.stringify(what)}`);
  };
  let record: EtcdRecord = { state: 'done', token: 't', memberships };
  const labels = { 'cke.cluster': declaration.name, 'cke.epoch': '1', 'cke.spec': spec };
  const docker = {
    inspect: async () => container && { id: 'etcd-id', name: 'etcd', state: container, labels },
    start: recordCall('start'),
    stop: recordCall('stop'),
    remove: recordCall('remove'),
  };
  const files = {
    directoryState: async () => directory,
    findMemberDirectory: async () => leftovers.shift(),
    renamePath: recordCall('rename'),
    removeTree: recordCall('remove tree'),
  };
  const at = async ({ node }: { node: string }) => {
    const declared = declaration.nodes.find(({ name }) => name === node);
    return { declaration, docker, files, node: declared ?? { name: node, address: '10.0.0.99' } };
  };
  const deps = {
    nodeLookup: { declared: at, declaredOrDeparted: at, ofMember: at, departed: at },
    fence: { mayAct: async () => undefined },
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    credentials: { etcd: async () => ({}) },
    store: {
      records: {
        all: async () => ({ ...converged(declaration).observation.records, etcd: record }),
        getEtcdRecord: async () => ({ record, version: '1' }),
        putEtcdRecord: async (_cluster: string, changed: EtcdRecord) => {
          record = changed;
          happened.push('record');
        },
      },
      destructions: { get: async () => ({ epoch: mandate.epoch }) },
    },
    etcd: {
      observe: async () => etcd,
      removeLearner: recordCall('remove learner'),
      removeHealthyVoter: recordCall('remove voter'),
      removeFailedVoter: recordCall('remove failed voter'),
    },
    pause: async () => undefined,
  } as unknown as EtcdDeps;
  return { deps, happened };
}
