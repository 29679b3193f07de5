import { noApprovalAnswers, type PendingApproval } from '../approvals/approval.ts';
import type { KubernetesNode } from '../observation.ts';
import type { Blocker } from '../plan.ts';
import type { DeleteResources } from './object-steps.ts';
import type { Step } from '../reconcile/step.ts';
import type { ResourceFindings } from './user/findings.ts';
import { inRankOrder, isWorkload, hasCascadingDeletion } from './user/rank.ts';
import { describeResource, type ResourceKey } from './user/resource-key.ts';
import { nothing, type Facts, type PlanningRule } from '../reconcile/facts.ts';

/** Maximum number of objects in one step, which keeps Temporal's payloads small. The other objects follow in later rounds. */
const maxObjectsPerStep = 1000;

/** Maximum number of refused objects that each get their own blocker. */
const maxReportedRefusals = 20;

/** Applies user-defined objects in dependency order (see rank.ts). Objects are deleted only once nothing is left to apply. */
export const userResources: PlanningRule = (facts) => {
  const findings = findingsIn(facts);
  if (findings === undefined) return nothing;
  const waitingWorkloads = findings.outdated.filter(({ key }) => isWorkload(key) && !areMostNodesReady(facts));
  const toApply = findings.outdated.filter((one) => !waitingWorkloads.includes(one));
  const waits =
    waitingWorkloads.length === 0
      ? []
      : [
          {
            on: describeFirstAndCount(waitingWorkloads),
            kind: 'nodes-not-ready',
            because: 'at least half of the nodes are not Ready yet',
          },
        ];
  const steps: Step[] = toApply.length > 0 ? [applyResourcesStep(toApply)] : deleteResourcesSteps(facts, findings);
  return {
    ...nothing,
    steps,
    waits,
    blockers: [...resourceBlockers(findings), ...rejectedDeletionBlockers(facts, findings)],
  };
};

/**
 * Returns the deletions that await approval. A deletion needs approval if it also deletes objects that others have created, such as the
 * contents of a Namespace.
 */
export function pendingDeletionApprovals(facts: Facts): PendingApproval[] {
  const { stateOf } = facts.approvals ?? noApprovalAnswers;
  const requests = deletionApprovalRequests(facts, findingsIn(facts)).values();
  return [...requests].filter(({ fingerprint }) => stateOf(fingerprint).state === 'open');
}

function findingsIn({ observation: { kubernetes } }: Facts): ResourceFindings | undefined {
  return kubernetes.state === 'observed' ? kubernetes.resources : undefined;
}

/**
 * Whether more than half of the nodes are Ready. Workloads wait for this, because their pods would otherwise all be scheduled on the first
 * few nodes. A node that lacks only its pod network counts as Ready, because one of the waiting workloads may install that network.
 */
function areMostNodesReady({ declaration, observation: { kubernetes } }: Facts): boolean {
  if (kubernetes.state !== 'observed') return false;
  const readyCount = kubernetes.nodes.filter((node) => node.ready === 'true' || lacksNetwork(node)).length;
  return readyCount > Math.floor(declaration.nodes.length / 2);
}

/** Whether the kubelet reports a missing pod network. Matches a substring, because container runtimes append their own text. */
const lacksNetwork = ({ ready, readyMessage }: KubernetesNode): boolean =>
  ready === 'false' && readyMessage.includes('container runtime network not ready');

function applyResourcesStep(toApply: ResourceFindings['outdated']): Step {
  const reasons = Map.groupBy(toApply, ({ because }) => because);
  const because = [...reasons]
    .slice(0, 3)
    .map(([reason, objects]) => `${objects.length === 1 ? describeFirstAndCount(objects) : objects.length}: ${reason}`)
    .join('; ');
  const keys = inRankOrder(toApply.map(({ key }) => key)).slice(0, maxObjectsPerStep);
  return { kind: 'apply-resources', keys, because, disruption: 'none' };
}

function deleteResourcesSteps(facts: Facts, findings: ResourceFindings): Step[] {
  const { stateOf } = facts.approvals ?? noApprovalAnswers;
  const requests = deletionApprovalRequests(facts, findings);
  const allowed = findings.unwanted.filter(({ key }) => {
    const request = requests.get(key);
    return request === undefined || stateOf(request.fingerprint).state === 'approved';
  });
  if (allowed.length === 0) return [];
  const keys = inRankOrder(allowed.map(({ key }) => key))
    .toReversed()
    .slice(0, maxObjectsPerStep);
  const approvals = keys.flatMap((key) => requests.get(key)?.fingerprint ?? []);
  const because = allowed[0]?.because ?? '';
  const step: DeleteResources = { kind: 'delete-resources', keys, because, disruption: 'none' };
  return [approvals.length > 0 ? { ...step, risk: 'data-loss', approvals } : step];
}

function deletionApprovalRequests(
  facts: Facts,
  findings: ResourceFindings | undefined,
): Map<ResourceKey, PendingApproval> {
  const { fingerprintOf } = facts.approvals ?? noApprovalAnswers;
  const risky = findings?.unwanted.filter(({ key, fate }) => fate === 'delete' && hasCascadingDeletion(key)) ?? [];
  return new Map(
    risky.map(({ key, revision, deletedBy }) => {
      const target = describeResource(key);
      const subject = { kind: 'delete-resource', target, from: `definition ${revision}`, to: 'gone', revision: 0 };
      const because = `its definition was deleted; deleting ${target} also deletes the objects or data that it holds`;
      const request = {
        ...subject,
        fingerprint: fingerprintOf(subject),
        risk: 'data-loss' as const,
        because,
        nodes: [],
      };
      return [key, deletedBy === undefined ? request : { ...request, askedBy: deletedBy }];
    }),
  );
}

function rejectedDeletionBlockers(facts: Facts, findings: ResourceFindings): Blocker[] {
  const { stateOf } = facts.approvals ?? noApprovalAnswers;
  return [...deletionApprovalRequests(facts, findings).values()].flatMap(({ target, fingerprint }): Blocker[] => {
    const answer = stateOf(fingerprint);
    if (answer.state !== 'rejected') return [];
    return [
      {
        gate: 'approval-rejected',
        code: 'ApprovalRefused',
        because: `the definition of ${target} was deleted, and ${answer.by} rejected the deletion of the object`,
        fix:
          'restore the definition with cke-client resource set FILE. To keep the object after its definition is deleted, ' +
          'add the annotation "cke.cybozu.com/prune: disabled" to the definition',
      },
    ];
  });
}

function resourceBlockers({ refused, unknown }: ResourceFindings): Blocker[] {
  const listed = refused.slice(0, maxReportedRefusals).map(({ key, because }): Blocker => ({
    gate: 'resource-refused',
    code: 'KubernetesRefused',
    because: `${describeResource(key)}: ${because}`,
    fix: 'correct the definition, then: cke-client resource set FILE; until then the current definition is retried periodically',
  }));
  const overflow: Blocker[] =
    refused.length > maxReportedRefusals
      ? [
          {
            gate: 'resource-refused',
            code: 'KubernetesRefused',
            because: `${refused.length - maxReportedRefusals} more resources are refused`,
            fix: 'cke-client resource list',
          },
        ]
      : [];
  const unobserved = unknown.map(({ kind, because }): Blocker => ({
    gate: 'resource-unknown',
    code: 'KubernetesRefused',
    because: `resources of ${kind.replace(/^\//, '')} can't be observed: ${because}`,
  }));
  return [...listed, ...overflow, ...unobserved];
}

function describeFirstAndCount(objects: { key: ResourceKey }[]): string {
  const [first, ...others] = objects.map(({ key }) => describeResource(key));
  return others.length === 0 ? (first ?? '') : `${first} and ${others.length} more`;
}
