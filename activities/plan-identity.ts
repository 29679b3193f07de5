import { canonicalJson } from '../cluster/canonical.ts';
import { describeSubject } from '../cluster/approval.ts';
import type { NodeObservation, Observation } from '../cluster/observation.ts';
import { describeStep, type Step } from '../cluster/steps/step.ts';
import type { Plan } from '../cluster/plan.ts';
import type { PlanIdentity } from '../cluster/saved-plan.ts';
import { shortHashOf } from './approvals.ts';

interface IdentityInput {
  plan: Plan;
  observation: Observation;
  revision: number;
  /** The declaration's text. */
  text: string;
}

/**
 * Computes fingerprints of everything that defines a plan: the declaration's text, the steps, and the observed facts. Timestamps and
 * measurements of load are left out.
 */
export function planIdentityOf({ plan, observation, revision, text }: IdentityInput): PlanIdentity {
  return {
    text: shortHashOf(text),
    steps: [
      ...plan.steps.map((step) => ({ title: describeStep(step), fingerprint: stepFingerprint(step, revision) })),
      ...(plan.pending ?? []).map((one) => ({
        title: `asks for approval: ${describeSubject(one)}`,
        fingerprint: one.fingerprint,
      })),
    ],
    observed: observedDigests(observation),
  };
}

/** The fingerprint covers the whole step: its kind, its targets with their containers, and the reasons with the old and new values. */
function stepFingerprint({ approvals: _approvals, ...step }: Step, revision: number): string {
  return shortHashOf(canonicalJson({ step, revision }));
}

function observedDigests({ nodes, departing = {}, etcd, kubernetes, records }: Observation): Record<string, string> {
  const all = [...Object.entries(nodes), ...Object.entries(departing).map(([name, { seen }]) => [name, seen] as const)];
  const parts = {
    ...Object.fromEntries(all.map(([name, node]) => [name, stableFacts(node)])),
    etcd: etcd.state === 'observed' ? etcd.members.map(({ id, role, node }) => ({ id, role, node })) : etcd.state,
    Kubernetes:
      kubernetes.state === 'observed'
        ? {
            nodes: kubernetes.nodes.map(({ name, schedulable }) => ({ name, schedulable })),
            endpoints: kubernetes.apiEndpoints,
          }
        : kubernetes.state,
    records: records.etcd,
  };
  return Object.fromEntries(
    Object.entries(parts).map(([part, facts]) => [part, shortHashOf(canonicalJson(facts)).slice(0, 10)]),
  );
}

function stableFacts(node: NodeObservation): unknown {
  if (node.state !== 'observed') return node.state;
  const containers = Object.entries(node.containers).map(([component, { id, state, spec }]) => ({
    component,
    id,
    state,
    spec,
  }));
  return { containers, preflight: node.preflight };
}
