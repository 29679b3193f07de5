import type { Component } from '../components/component.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { Step } from '../reconcile/step.ts';
import { combine, nothing, placements, type Contribution, type Facts, type PlanningRule } from '../reconcile/facts.ts';
import { targetForRunStep } from '../components/rollout/placement.ts';

/**
 * Installs new certificates for components that reload them without a restart. Handles one control plane at a time, since an API server
 * might reject its new files. This rule must work without etcd and API servers, because expired certificates may have brought them down.
 */
export const renewals: PlanningRule = (facts) => combine([renew(facts, 'etcd'), renew(facts, 'kube-apiserver')]);

function renew(facts: Facts, component: Component): Contribution {
  const [next] = placements(facts, component, controlPlanes(facts.declaration)).filter(
    ({ renewal }) => renewal !== undefined,
  );
  const failed = facts.setAside.some((entry) => entry.step === 'renew-certificates' && entry.component === component);
  if (next?.renewal === undefined || failed) return nothing;
  const targets = [{ ...targetForRunStep(next), because: next.renewal }];
  const step: Step = { kind: 'renew-certificates', component, targets, disruption: 'reload' };
  return { ...nothing, steps: [step] };
}
