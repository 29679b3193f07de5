import { type ApprovalFacts, keyChangeWithoutNodeKind, type PendingApproval } from '../approvals/approval.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { Observation } from '../observation.ts';
import { describeCipher, writingCipher, type EncryptionRecord, type KeyChange } from './key-change.ts';

interface ExclusionFacts {
  declaration: Declaration;
  observation: Observation;
  approvals: ApprovalFacts;
}

/**
 * Builds one approval request for each node whose API server can't be observed. An approval excludes the node: the key change continues
 * without waiting for it. The stages `rewriting` and `dropping` wait for every declared control plane, even if its exclusion was approved
 * earlier. So the old key is never dropped until all declared control planes have the new key.
 */
export function exclusionApprovalRequests(facts: ExclusionFacts): PendingApproval[] {
  const { encryption } = facts.observation.records;
  const change = encryption?.change;
  if (encryption === undefined || change === undefined) return [];
  return [
    ...(waitsForAll(change) ? [] : unobservedControlPlanes(facts)),
    ...unobservedDepartingControlPlanes(facts),
  ].map((node) => exclusionApprovalRequest(facts, { record: encryption, change, node }));
}

/** Nodes that the current stage does not wait for, because a person has approved their exclusion. */
export function excludedNodes(facts: ExclusionFacts): string[] {
  const approved = exclusionApprovalRequests(facts).filter(
    ({ fingerprint }) => facts.approvals.stateOf(fingerprint).state === 'approved',
  );
  return approved.flatMap(({ nodes }) => nodes);
}

/**
 * Whether the stage must wait for every declared control plane. `rewriting` and `dropping` must, because after these stages an API server
 * that has only the old key can no longer read or write Secrets.
 */
const waitsForAll = ({ stage }: KeyChange): boolean => stage === 'rewriting' || stage === 'dropping';

function unobservedControlPlanes({ declaration, observation }: ExclusionFacts): string[] {
  return controlPlanes(declaration)
    .map(({ name }) => name)
    .filter((name) => observation.nodes[name]?.state !== 'observed');
}

function unobservedDepartingControlPlanes({ observation: { departing = {} } }: ExclusionFacts): string[] {
  return Object.entries(departing).flatMap(([name, { node, seen }]) =>
    node.control_plane && seen.state !== 'observed' ? [name] : [],
  );
}

interface Exclusion {
  record: EncryptionRecord;
  change: KeyChange;
  node: string;
}

function exclusionApprovalRequest({ approvals }: ExclusionFacts, { record, change, node }: Exclusion): PendingApproval {
  const from = describeCipher(record.settled[0] ?? 'identity');
  const subject = { kind: keyChangeWithoutNodeKind, target: node, from, to: describeCipher(change.to) };
  const request = { ...subject, revision: approvals.revision };
  const newCipher = writingCipher({ ...record, change: { ...change, stage: 'leading' } });
  const danger =
    newCipher === 'identity'
      ? `it may keep encrypting Secrets with ${from}`
      : `it may be unable to read Secrets written with ${newCipher}`;
  const because = `${node} can't be observed: if its API server comes back, ${danger} until its container is recreated`;
  const fingerprint = approvals.fingerprintOf(request);
  return { ...request, fingerprint, risk: 'outage', because, nodes: [node], askedBy: change.by };
}
