import { canonicalJson } from '../../cluster/canonical.ts';
import { describeSubject } from '../../cluster/approvals/approval.ts';
import { heldCertificates } from '../../cluster/certificates/held.ts';
import type { Component } from '../../cluster/components/component.ts';
import { installationOf } from '../../cluster/components/rollout/wanted-spec.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { attributeChanges } from '../../cluster/nodes/attribute-changes.ts';
import { kubernetesNode } from '../../cluster/view.ts';
import type { NodeObservation, Observation } from '../../cluster/observation.ts';
import { machineAddress } from '../../cluster/maintenance/repair.ts';
import { describeStep, nodesOf, type Step } from '../../cluster/reconcile/step.ts';
import type { Plan } from '../../cluster/plan.ts';
import type { PlanIdentity } from '../../cluster/apply/saved-plan.ts';
import { shortHashOf } from '../approvals/approvals.ts';

interface IdentityInput {
  plan: Plan;
  declaration: Declaration;
  observation: Observation;
  revision: number;
  /** The declaration's text. */
  text: string;
}

/**
 * Computes fingerprints of everything that defines a plan: the declaration's text, the steps, and the observed facts. Sentences,
 * timestamps and measurements of load are left out.
 */
export function planIdentityOf({ plan, revision, text, ...facts }: IdentityInput): PlanIdentity {
  return {
    format: 2,
    text: shortHashOf(text),
    steps: [
      ...plan.steps.map((step) => ({ title: describeStep(step), fingerprint: stepFingerprint(step, revision, facts) })),
      ...(plan.pending ?? []).map((one) => ({
        title: `asks for approval: ${describeSubject(one)}`,
        fingerprint: one.fingerprint,
      })),
    ],
    observed: observedDigests(facts.observation),
  };
}

type ClusterFacts = Pick<IdentityInput, 'declaration' | 'observation'>;

/** The fingerprint covers the step without its reasons, and what its activities will find to do. */
function stepFingerprint({ approvals: _approvals, ...step }: Step, revision: number, facts: ClusterFacts): string {
  const data: unknown = JSON.parse(
    JSON.stringify(step, (key, value: unknown) => (key === 'because' ? undefined : value)),
  );
  const effects = nodesOf(step).map((node) => effectOn(node, step, facts) ?? null);
  return shortHashOf(canonicalJson({ step: data, effects, revision }));
}

/** What a step does on a node, as far as neither the step's fields nor the declaration's text tell. */
function effectOn(name: string, step: Step, facts: ClusterFacts): unknown {
  const { kubernetes, records } = facts.observation;
  const installed = (component: Component) => ({
    ...installationOf(component, name, facts),
    certificates: heldCertificates(facts.observation, name, component),
  });
  switch (step.kind) {
    case 'run-component':
    case 'renew-certificates':
      return installed(step.component);
    case 'restart-etcd-member':
      return installed('etcd');
    case 'update-node-attributes':
      return attributesToChange(name, facts);
    case 'install-cni-configuration':
      return records.cniConfigurations[name];
    case 'drain-node':
      return [kubernetes.state === 'observed' && kubernetes.podsToEvict?.[name]?.toSorted(), requestsFor(name, facts)];
    case 'reboot-node':
    case 'postpone-reboot':
    case 'check-repair':
    case 'repair-machine':
    case 'postpone-repair':
      return requestsFor(name, facts);
    default:
      return undefined;
  }
}

function attributesToChange(name: string, { declaration, observation }: ClusterFacts): unknown {
  const [node, live] = [nodeNamed(declaration, name), kubernetesNode(observation, name)];
  const owned = observation.records.ownedAttributes[name] ?? { labels: [], annotations: [], taints: [] };
  const changes = node && live && attributeChanges({ declaration, node, live, owned });
  return { ...changes, because: undefined };
}

/** Which reboot and which repair a machine is to get. The time of a request tells it from a later one. */
function requestsFor(machine: string, { declaration, observation: { records } }: ClusterFacts): unknown {
  const repair = records.repairs?.[machineAddress(declaration, machine)];
  return { reboot: records.reboots?.[machine]?.at, repair: repair && [repair.at, repair.operation, repair.step] };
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
