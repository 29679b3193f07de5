import { CkeError } from '../../../cluster/errors.ts';
import type { EtcdRecord, Membership } from '../../../cluster/observation.ts';
import type { NodeMandate } from '../../../cluster/reconcile/mandates.ts';
import { staleMembershipError } from '../steps/bootstrap.ts';
import type { EtcdDeps } from '../steps/access.ts';
import { newMembership } from './first-membership.ts';

type MembershipUpdate = (membership: Membership | undefined) => Membership | undefined;

/** Updates the record of a node's etcd membership, which is stored in the management etcd, by compare-and-swap (E-03). */
export async function updateMembership(
  { store, fence }: EtcdDeps,
  mandate: NodeMandate,
  change: MembershipUpdate,
): Promise<void> {
  const { record, version } = await store.records.getEtcdRecord(mandate.cluster);
  if (record.state !== 'done') throw staleMembershipError(mandate.node);
  const { [mandate.node]: before, ...others } = record.memberships;
  const after = change(before);
  if (JSON.stringify(after) === JSON.stringify(before)) return;
  const changed: EtcdRecord = { ...record, memberships: after ? { ...others, [mandate.node]: after } : others };
  await fence.mayAct(mandate);
  await store.records.putEtcdRecord(mandate.cluster, changed, { version, epoch: mandate.epoch });
}

/** Reads a node's etcd membership from the management etcd. Returns undefined if there is none. */
export async function recordedMembership(
  { store }: EtcdDeps,
  { cluster, node }: NodeMandate,
): Promise<Membership | undefined> {
  const { record } = await store.records.getEtcdRecord(cluster);
  return record.state === 'done' ? record.memberships[node] : undefined;
}

/** A node's recorded membership. @throws CkeError StalePlan when there is none, because the plan is outdated */
export async function requireMembership(deps: EtcdDeps, mandate: NodeMandate): Promise<Membership> {
  const membership = await recordedMembership(deps, mandate);
  if (membership === undefined) throw staleMembershipError(mandate.node);
  return membership;
}

/**
 * Records a new membership, including the name of its data directory. The name is recorded before the directory is created, so a retry
 * uses the same directory, and no other membership ever uses that directory.
 */
export function recordMembership(deps: EtcdDeps, mandate: NodeMandate): Promise<void> {
  return updateMembership(deps, mandate, (membership) => {
    if (membership?.state === 'first-start') return membership;
    if (membership !== undefined) throw staleMembershipError(mandate.node);
    return newMembership();
  });
}

/** Returns the membership if it is recorded as removed, or undefined if none is recorded. Throws for a membership in any other state. */
export async function removedMembership(deps: EtcdDeps, mandate: NodeMandate): Promise<Membership | undefined> {
  const membership = await recordedMembership(deps, mandate);
  if (membership === undefined || membership.state === 'removed') return membership;
  throw memberDataAtRiskError(mandate.node, 'W-08', 'its member is not on record as removed');
}

/** The error for an action that is refused to protect a member's data. An operator has to investigate. */
export function memberDataAtRiskError(node: string, rule: string, because: string): CkeError {
  return new CkeError({
    code: 'QuorumAtRisk',
    message: `etcd on ${node} is left alone: ${because}`,
    node,
    want: `the conditions of safety rule ${rule} (see docs/reference/rules.md#${rule.toLowerCase()})`,
    remedy: 'never',
  });
}
