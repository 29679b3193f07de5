import { type ApprovalFacts, exclusionKind, type PendingApproval } from '../approval.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { Observation } from '../observation.ts';
import { sayCipher, writingCipher, type EncryptionRecord, type KeyChange } from './key-change.ts';

interface ExclusionFacts {
  declaration: Declaration;
  observation: Observation;
  approvals: ApprovalFacts;
}

/**
 * Approval requests to continue a key change without API servers that can't be observed, one request per node. From the stage `rewriting`
 * on, before the old key is dropped, the change waits for every declared control plane, even if its exclusion was approved.
 */
export function exclusionQuestions(looked: ExclusionFacts): PendingApproval[] {
  const { encryption } = looked.observation.records;
  const change = encryption?.change;
  if (encryption === undefined || change === undefined) return [];
  return [...(waitsForAll(change) ? [] : hiddenControlPlanes(looked)), ...hiddenDepartures(looked)].map((node) =>
    question(looked, { record: encryption, change, node }),
  );
}

/** Nodes that the present stage does not wait for, because a person has approved their exclusion. */
export function excludedNodes(looked: ExclusionFacts): string[] {
  const allowed = exclusionQuestions(looked).filter(
    ({ fingerprint }) => looked.approvals.stateOf(fingerprint).state === 'approved',
  );
  return allowed.flatMap(({ nodes }) => nodes);
}

/**
 * Whether the stage must wait for every control plane. After these stages, an API server that only knows the old key can't read or write
 * Secrets any more.
 */
const waitsForAll = ({ stage }: KeyChange): boolean => stage === 'rewriting' || stage === 'dropping';

function hiddenControlPlanes({ declaration, observation }: ExclusionFacts): string[] {
  return controlPlanes(declaration)
    .map(({ name }) => name)
    .filter((name) => observation.nodes[name]?.state !== 'observed');
}

function hiddenDepartures({ observation: { departing = {} } }: ExclusionFacts): string[] {
  return Object.entries(departing).flatMap(([name, { node, seen }]) =>
    node.control_plane && seen.state !== 'observed' ? [name] : [],
  );
}

interface Exclusion {
  record: EncryptionRecord;
  change: KeyChange;
  node: string;
}

function question({ approvals }: ExclusionFacts, { record, change, node }: Exclusion): PendingApproval {
  const from = sayCipher(record.settled[0] ?? 'identity');
  const subject = { kind: exclusionKind, target: node, from, to: sayCipher(change.to) };
  const asked = { ...subject, revision: approvals.revision };
  const because = `${node} can't be observed: should its API server come back, it can't read what is written with ${sayCipher(writingCipher({ ...record, change: { ...change, stage: 'leading' } }))} until it is replaced`;
  const fingerprint = approvals.fingerprintOf(asked);
  return { ...asked, fingerprint, risk: 'outage', because, nodes: [node], askedBy: change.by };
}
