import { describeSubject, noApprovalAnswers, type PendingApproval } from './approval.ts';
import type { ApprovalReason, ApprovalPolicy } from '../declaration/maintenance.ts';
import type { Blocker } from '../plan.ts';
import type { Step } from '../reconcile/step.ts';
import type { Target } from '../reconcile/step-base.ts';
import { mayStartUnchanged, startUnchanged } from '../etcd/start.ts';
import { placements, type Facts } from '../reconcile/facts.ts';
import { targetForStartStep } from '../components/rollout/placement.ts';
import { risksOf, type Risk } from './risk.ts';

/** The result of the approval check: steps that may run now, approval requests that are still open, and blockers for rejected requests. */
export interface ApprovalCheck {
  steps: Step[];
  pending: PendingApproval[];
  blockers: Blocker[];
}

type TargetApproval =
  | { answer: 'yes'; risk?: ApprovalReason; approvals: string[] }
  | { answer: 'open'; questions: PendingApproval[] }
  | { answer: 'no'; blocker: Blocker };

/**
 * Removes from each step the targets that still need approval; all other targets stay in the plan (D-17 in docs/reference/rules.md). Each remaining
 * step is annotated with its risk and with the approvals that allow it.
 */
export function applyApprovalPolicy(facts: Facts, steps: Step[]): ApprovalCheck {
  const checks = steps.map((step) => checkStepApproval(facts, step));
  return {
    steps: checks.flatMap((check) => check.steps),
    pending: mergeRequests(checks.flatMap((check) => check.pending)),
    blockers: checks.flatMap((check) => check.blockers),
  };
}

/** Whether at least one target of a step lacks a required approval. */
export function lacksApproval(facts: Facts, step: Step): boolean {
  const { pending, blockers } = checkStepApproval(facts, step);
  return pending.length + blockers.length > 0;
}

function checkStepApproval(facts: Facts, step: Step): ApprovalCheck {
  const targets = targetsOf(step);
  const answers = targets.map((target) => ({ target, ...answerFor(facts, step, target) }));
  const risky = answers.some((one) => one.answer !== 'yes' || one.risk !== undefined);
  return {
    steps: risky ? [...stepsForAllowedTargets(step, answers), ...startWithOldSpec(facts, step, answers)] : [step],
    pending: answers.flatMap((one) => (one.answer === 'open' ? one.questions : [])),
    blockers: answers.flatMap((one) => (one.answer === 'no' ? [one.blocker] : [])),
  };
}

function targetsOf(step: Step): Target[] {
  if ('target' in step) return [step.target];
  return 'targets' in step && step.kind !== 'bootstrap-etcd' ? step.targets : [];
}

function answerFor(facts: Facts, step: Step, target: Target): TargetApproval {
  const { revision, fingerprintOf, stateOf } = facts.approvals ?? noApprovalAnswers;
  const risks = risksOf(step, target, facts);
  const policy = policyInForce(facts).required_for;
  const required = risks.filter(({ risk, needsApproval }) => needsApproval === 'always' || policy.includes(risk));
  const requests = required.map((one) =>
    approvalRequestFor(one, target, fingerprintOf({ ...one.subject, revision }), revision),
  );
  for (const one of requests) {
    const decision = stateOf(one.fingerprint);
    if (decision.state === 'rejected') return { answer: 'no', blocker: rejectionBlocker(one, decision) };
  }
  const open = requests.filter(({ fingerprint }) => stateOf(fingerprint).state === 'open');
  if (open.length > 0) return { answer: 'open', questions: open };
  const risk = (required[0] ?? risks[0])?.risk;
  return { answer: 'yes', approvals: requests.map(({ fingerprint }) => fingerprint), ...(risk && { risk }) };
}

/**
 * The approval policy in force. If the old policy sets `by_another_person`, another person must approve a change to a weaker policy.
 * Until that approval, the old requirements apply, together with any that the new policy adds.
 */
export function policyInForce(facts: Pick<Facts, 'declaration' | 'approvals'>): ApprovalPolicy {
  const { approvals: declared } = facts.declaration;
  const previous = facts.approvals?.policy;
  const change = weakerPolicyRequest(facts);
  if (previous === undefined || change === undefined || stateOfChange(facts, change) === 'approved') return declared;
  return {
    ...declared,
    ...(previous.by_another_person && { by_another_person: true }),
    required_for: [...new Set([...previous.required_for, ...declared.required_for])],
  };
}

/**
 * Returns the open request to approve a weaker approval policy. The list is empty if the declared policy is not weaker, or if the request
 * was already answered.
 */
export function pendingPolicyChange(facts: Facts): PendingApproval[] {
  const change = weakerPolicyRequest(facts);
  return change !== undefined && stateOfChange(facts, change) === 'open' ? [change] : [];
}

const stateOfChange = ({ approvals = noApprovalAnswers }: Pick<Facts, 'approvals'>, { fingerprint }: PendingApproval) =>
  approvals.stateOf(fingerprint).state;

function weakerPolicyRequest({ declaration, approvals = noApprovalAnswers }: Pick<Facts, 'declaration' | 'approvals'>) {
  const { policy: previous, revision, fingerprintOf } = approvals;
  if (previous?.by_another_person !== true) return undefined;
  const [before, after] = [previous, declaration.approvals].map(policyRequirements);
  const dropped = (before ?? []).filter((one) => !after?.includes(one));
  if (dropped.length === 0) return undefined;
  const subject = {
    kind: 'change-approvals',
    target: 'policy',
    from: dropped.join(', '),
    to: 'not required',
    revision,
  };
  const because =
    'the new approval policy is less strict, so the current one applies until somebody approves the change';
  const risk = 'approval-policy' as const;
  return { ...subject, fingerprint: fingerprintOf(subject), risk, because, nodes: [] };
}

/** Lists the requirements of a policy. The request to approve a weaker policy names the dropped requirements with these strings. */
export const policyRequirements = ({
  required_for: reasons,
  by_another_person: byAnother,
}: ApprovalPolicy): string[] => [...reasons, ...(byAnother === true ? ['another person'] : [])];

function approvalRequestFor(
  { risk, subject: { change: _hashed, ...subject }, because, askedBy }: Risk,
  { node }: Target,
  fingerprint: string,
  revision: number,
): PendingApproval {
  const request = { ...subject, revision, fingerprint, risk, because, nodes: [node] };
  return askedBy === undefined ? request : { ...request, askedBy };
}

function rejectionBlocker(request: PendingApproval, { by, reason }: { by: string; reason?: string }): Blocker {
  const why = reason === undefined ? '' : `: ${reason}`;
  return {
    gate: 'approval-rejected',
    code: 'ApprovalRefused',
    nodes: request.nodes.filter((node) => node === request.target),
    because: `${describeSubject(request)} was rejected by ${by}${why}`,
    fix: 'remove the change from the declaration, or apply a new revision to request approval again (changing a comment is enough)',
  };
}

/** Keeps only the allowed targets of a step, and returns one step for each combination of risk and approvals. */
function stepsForAllowedTargets(step: Step, answers: (TargetApproval & { target: Target })[]): Step[] {
  const approved = answers.filter((one) => one.answer === 'yes');
  const groups = Object.values(Object.groupBy(approved, ({ risk, approvals }) => `${risk} ${approvals.join()}`));
  return groups.flatMap((group = []): Step[] => {
    const [first] = group;
    if (first === undefined) return [];
    const approvalFields = {
      ...(first.risk && { risk: first.risk }),
      ...(first.approvals.length > 0 && { approvals: first.approvals }),
    };
    const kept = new Set<Target>(group.map(({ target }) => target));
    return 'targets' in step
      ? [{ ...step, targets: (step.targets as Target[]).filter((target) => kept.has(target)), ...approvalFields }]
      : [{ ...step, ...approvalFields }];
  });
}

/**
 * While the replacement of a stopped container waits for approval, the container is started with its old spec: an unanswered approval
 * request must not cause an outage.
 */
function startWithOldSpec(facts: Facts, step: Step, answers: (TargetApproval & { target: Target })[]): Step[] {
  const component = step.kind === 'restart-etcd-member' ? 'etcd' : step.kind === 'run-component' && step.component;
  if (!component) return [];
  const waiting = answers.flatMap(({ answer, target: { node } }) => (answer === 'yes' ? [] : [node]));
  const nodes = facts.declaration.nodes.filter(({ name }) => waiting.includes(name));
  const stopped = placements(facts, component, nodes).filter(
    (one) => one.condition === 'stopped' && one.failedStep === undefined,
  );
  if (component === 'etcd') return stopped.filter(mayStartUnchanged).map(startUnchanged);
  return stopped.length === 0
    ? []
    : [{ kind: 'start-component', component, targets: stopped.map(targetForStartStep), disruption: 'none' }];
}

/** Merges approval requests that differ only in their nodes, so that a person has to answer only once. */
function mergeRequests(requests: PendingApproval[]): PendingApproval[] {
  if (requests.length === 0) return [];
  const groups = Object.values(Object.groupBy(requests, ({ fingerprint }) => fingerprint));
  return groups.flatMap((group = []) => {
    const [first] = group;
    return first === undefined ? [] : [{ ...first, nodes: [...new Set(group.flatMap(({ nodes }) => nodes))] }];
  });
}
