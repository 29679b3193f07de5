import { caughtByUpgradeSchedules, type Mutant } from './mutant.ts';

const approvals = 'cluster/approvals/decide-approvals.ts';
const store = 'activities/approvals/approval-store.ts';

/** Mutants of the guards on actions that need a person's approval (D-17). */
export const approvalMutants: Mutant[] = caughtByUpgradeSchedules([
  [
    'P11',
    'a step that needs approval waits for the answer',
    { file: approvals, find: "if (open.length > 0) return { answer: 'open', questions: open };", put: '' },
  ],
  [
    'P11',
    'a rejected step does not run',
    {
      file: approvals,
      find: "if (decision.state === 'rejected') return",
      put: "if (decision.state === 'rejected' && !request.nodes) return",
    },
  ],
  [
    'P11',
    'an answer applies only to the target that it was given for',
    {
      file: 'cluster/approvals/approval.ts',
      find: 'canonicalJson({ kind, target, from, to: change ?? to, revision })',
      put: "canonicalJson({ kind, target: target !== '', from, to: change ?? to, revision })",
    },
  ],
  [
    'P11',
    'an answer for another revision does not count',
    {
      file: 'cluster/approvals/approval.ts',
      find: 'canonicalJson({ kind, target, from, to: change ?? to, revision })',
      put: 'canonicalJson({ kind, target, from, to: change ?? to, revision: revision > 0 })',
    },
  ],
  [
    'P11',
    'an answer to an approval request expires',
    {
      file: store,
      after: 'export function isApprovalValid',
      find: 'Date.parse(expiresAt) > now.getTime()',
      put: 'now.getTime() > 0',
    },
  ],
  [
    'P11',
    'removing a former control plane that is still an etcd voter needs the approval for a control plane, not for a worker node',
    { file: 'cluster/approvals/risk.ts', find: '|| mayVote(observation, node)', put: '' },
  ],
  [
    'P11',
    'a new member does not introduce another etcd version without approval',
    {
      file: 'cluster/approvals/risk.ts',
      find: "if (step.kind === 'add-etcd-member' || step.kind === 'settle-etcd-member')",
      put: "if (step.kind === 'drain-node')",
    },
  ],
]);
