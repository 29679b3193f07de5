import { noApprovalAnswers, type PendingApproval } from '../approvals/approval.ts';
import { providerOf } from './cipher.ts';
import { excludedNodes, exclusionApprovalRequests } from './exclusion.ts';
import { writingCipher } from './key-change.ts';
import type { Blocker } from '../plan.ts';
import { nothing, type Facts, type PlanningRule } from '../reconcile/facts.ts';

/**
 * Reports when Secrets are not encrypted with the declared provider. API servers follow the stored encryption record, not the declaration,
 * and are updated one by one when the record changes. The record changes only when a person starts a key change (`secrets rotate-key`).
 */
export const reportEncryptionMismatch: PlanningRule = ({ declaration, observation: { records } }) => {
  const declared = declaration.secrets_encryption?.provider;
  const { encryption, etcd } = records;
  if (declared === undefined || encryption?.change !== undefined || etcd.state !== 'done') return nothing;
  const inForce = encryption === undefined ? 'secretbox' : providerOf(writingCipher(encryption));
  if (declared === inForce) return nothing;
  const blocker: Blocker = {
    gate: 'secrets-encryption',
    code: 'NotHealthy',
    because: `Secrets are still written with ${inForce}, and ${declared} is declared`,
    fix: 'cke-client secrets rotate-key',
  };
  return { ...nothing, blockers: [blocker] };
};

/**
 * Returns the unanswered requests to exclude a control plane from a change of the Secrets encryption key. An exclusion is requested when
 * the control plane can't be observed.
 */
export function pendingExclusionApprovals(facts: Facts): PendingApproval[] {
  const approvals = facts.approvals ?? noApprovalAnswers;
  return exclusionApprovalRequests({ ...facts, approvals }).filter(
    ({ fingerprint }) => approvals.stateOf(fingerprint).state === 'open',
  );
}

/**
 * Returns the control planes whose exclusion from a key change has been approved. The key change does not wait for their API servers.
 */
export function excludedFromKeyChange(facts: Facts): string[] {
  return excludedNodes({ ...facts, approvals: facts.approvals ?? noApprovalAnswers });
}
