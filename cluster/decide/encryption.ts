import { unasked, type PendingApproval } from '../approval.ts';
import { providerOf } from '../encryption/cipher.ts';
import { excludedNodes, exclusionQuestions } from '../encryption/exclusion.ts';
import { writingCipher } from '../encryption/key-change.ts';
import type { Blocker } from '../plan.ts';
import { nothing, type Facts, type PhaseRule } from './facts.ts';

/**
 * Reports when Secrets are not encrypted with the declared provider. API servers are updated, one by one, to match the encryption record.
 * Only a campaign that a person starts changes that record.
 */
export const secretsEncryption: PhaseRule = ({ declaration, observation: { records } }) => {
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

/** Open questions whether a change of the key for Secrets may go on without API servers that can't be observed. */
export function openExclusions(facts: Facts): PendingApproval[] {
  const approvals = facts.approvals ?? unasked;
  return exclusionQuestions({ ...facts, approvals }).filter(
    ({ fingerprint }) => approvals.stateOf(fingerprint).state === 'open',
  );
}

/** Control planes whose API server a key change does not wait for, because a person has approved their exclusion. */
export function withoutForKeyChange(facts: Facts): string[] {
  return excludedNodes({ ...facts, approvals: facts.approvals ?? unasked });
}
