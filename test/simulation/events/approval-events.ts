import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import { answer, expire, isApprovalLive } from '../model/approvals.ts';
import { newestDeclaration, logTrace, type World } from '../model/world.ts';
import { pick } from '../schedules.ts';

const person = 'somebody';

/**
 * Plays one of three events: a person answers an unanswered approval request, an open request (answered or not) expires, or an approval
 * is sent for any request, even for a closed request.
 */
export function playApprovalEvent(world: World, choice: number): void {
  const open = world.approvals.filter((record) => isApprovalLive(world, record));
  const unanswered = open.filter((record) => record.answer === undefined);
  const event = pick(
    ['approved', 'approved', 'approved', 'approved', 'rejected', 'expired', 'replayed'] as const,
    choice,
  );
  const candidates = event === 'expired' ? open : event === 'replayed' ? world.approvals : unanswered;
  if (candidates.length === 0) return;
  const record = pick(candidates, choice >> 3);
  if (event === 'expired') expire(world, record);
  else answer(world, record, { answer: event === 'rejected' ? 'rejected' : 'approved', by: person });
}

/** Approves every pending request. */
export function approveAll(world: World): void {
  for (const record of world.approvals)
    if (record.answer === undefined && isApprovalLive(world, record))
      answer(world, record, { answer: 'approved', by: person });
}

/** The rejections that still apply to the current revision. */
export function rejections(world: World): ApprovalRecord[] {
  const revision = world.declarations.length;
  return world.approvals.filter(
    (record) => record.answer?.answer === 'rejected' && record.revision === revision && isApprovalLive(world, record),
  );
}

/** Adds a revision with the same content, as if only a comment had changed. Every approval is then requested again. */
export function addIdenticalRevision(world: World): void {
  world.declarations.push({ ...newestDeclaration(world) });
  logTrace(world, 'the declaration gets a comment');
}
