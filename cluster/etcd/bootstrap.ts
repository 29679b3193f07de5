import { etcdDataRoot } from '../components/specs/etcd.ts';
import { controlPlanes, controlPlaneNames } from '../declaration/nodes.ts';
import type { EtcdRecord } from '../observation.ts';
import type { Blocker } from '../plan.ts';
import {
  isPrepared,
  unusableControlPlanes,
  nothing,
  usableNode,
  type Contribution,
  type Facts,
  type HeldWork,
} from '../reconcile/facts.ts';

/**
 * Plans the first start of etcd. Every control plane must be available, since a new cluster must not begin with a missing member
 * (the original CKE calls this case `etcd-boot-aborted`). In addition, etcd must not have run on any control plane before (W-04).
 */
export function bootstrapEtcd(facts: Facts): Contribution {
  const nodes = controlPlanes(facts.declaration);
  const { etcd } = facts.observation.records;
  const refusal = changedMembersBlocker(facts, etcd) ?? unrecordedEtcdBlocker(facts, etcd);
  if (refusal) return { ...nothing, blockers: [refusal] };
  const unusable = unusableControlPlanes(facts);
  if (unusable.length > 0) return { ...nothing, blockers: [missingControlPlanesBlocker(unusable, etcd)] };
  const waiting = nodes.filter(({ name }) => !isUsableAndPrepared(facts, name)).map(({ name }) => name);
  if (waiting.length > 0) return { ...nothing, held: waiting.map(heldUntilPrepared) };
  if (facts.setAside.some(({ step }) => step === 'bootstrap-etcd')) return nothing;
  const restore = etcd.state === 'never' ? undefined : etcd.restore;
  const targets = nodes.map(({ name }) => ({ node: name, because: bootstrapReason(etcd) }));
  if (restore === undefined) return { ...nothing, steps: [{ kind: 'bootstrap-etcd', targets, disruption: 'none' }] };
  return { ...nothing, steps: [{ kind: 'bootstrap-etcd', targets, restore: restore.place, disruption: 'outage' }] };
}

function bootstrapReason(record: EtcdRecord): string {
  if (record.state === 'never') return 'the cluster has no etcd yet';
  return record.restore === undefined
    ? 'its bootstrap was interrupted'
    : `${record.restore.by} has ordered a restore from a snapshot`;
}

function isUsableAndPrepared(facts: Facts, name: string): boolean {
  const seen = usableNode(facts, name);
  return seen !== undefined && isPrepared(seen);
}

const heldUntilPrepared = (node: string): HeldWork => ({
  gate: 'etcd-bootstrap',
  node,
  component: 'etcd',
  kind: 'not-prepared',
  because: 'the node is not prepared yet, and etcd needs all control planes for its first start',
});

function missingControlPlanesBlocker(unusable: string[], record: EtcdRecord): Blocker {
  const isRestore = record.state !== 'never' && record.restore !== undefined;
  return {
    gate: 'etcd-bootstrap',
    code: 'QuorumAtRisk',
    nodes: unusable,
    because: `etcd needs all control planes for its first start, but ${unusable.join(', ')} can't be used`,
    fix: isRestore
      ? `bring ${unusable.join(', ')} back, or set up a new machine with its name and address (cke-client ssh accept-host-key NODE KEY)`
      : `bring ${unusable.join(', ')} back, or take it out of the declaration`,
  };
}

/** Refuses to bootstrap if etcd already exists although no bootstrap is recorded: that etcd may hold somebody's data. */
function unrecordedEtcdBlocker(facts: Facts, record: EtcdRecord): Blocker | undefined {
  if (record.state !== 'never') return undefined;
  const found = controlPlanes(facts.declaration).filter(({ name }) => {
    const seen = usableNode(facts, name);
    return seen?.containers.etcd !== undefined || seen?.etcdDirectory === 'intact';
  });
  if (found.length === 0 && facts.observation.etcd.state !== 'observed') return undefined;
  const where = found.map(({ name }) => name).join(', ') || 'its control planes';
  return {
    gate: 'W-04',
    code: 'QuorumAtRisk',
    component: 'etcd',
    nodes: found.map(({ name }) => name),
    because: `etcd has run on ${where} already, and there is no record of its bootstrap: no new cluster is started over its data`,
    fix:
      'restore the records of this cluster in the management etcd; or, to build a new cluster, remove the container etcd (if any) ' +
      `and move the directories ${etcdDataRoot(facts.declaration)}/m-* elsewhere`,
  };
}

/** The initial members can't change once the bootstrap has begun: each member was started with the full member list. */
function changedMembersBlocker(facts: Facts, record: EtcdRecord): Blocker | undefined {
  if (record.state === 'never') return undefined;
  // During a restore, members on former control planes stay in the record as `removed` until their data is moved to the trash.
  const initialMembers = Object.keys(record.memberships).filter(
    (name) => record.memberships[name]?.state !== 'removed',
  );
  const declared = controlPlaneNames(facts.declaration);
  if (initialMembers.length === declared.length && initialMembers.every((name) => declared.includes(name)))
    return undefined;
  return {
    gate: 'etcd-bootstrap',
    code: 'QuorumAtRisk',
    component: 'etcd',
    nodes: [...initialMembers, ...declared],
    because:
      `the first start of etcd has begun on ${initialMembers.join(', ')}, but the declared control planes are now ` +
      `${declared.join(', ')}: the members can't change until etcd is running`,
    fix: `declare ${initialMembers.join(', ')} as the control planes until etcd runs`,
  };
}
