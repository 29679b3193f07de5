import { components } from '../components/component.ts';
import type { Component } from '../components/component.ts';
import { targetForRunStep } from '../components/rollout/placement.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { Observation } from '../observation.ts';
import type { ExpiringCertificate } from '../plan.ts';
import { combine, nothing, placements } from '../reconcile/facts.ts';
import type { Contribution, Facts, PlanningRule } from '../reconcile/facts.ts';
import type { Step } from '../reconcile/step.ts';
import { describeOverdueCertificate, lifetimesOf, renewsAt } from './expiry.ts';
import { heldCertificates, allHeldCertificates } from './held.ts';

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

const maxListed = 20;

/**
 * Lists certificates whose renewal is long overdue, each with an explanation. These certificates will expire unless a person intervenes.
 */
export function overdueCertificates({
  declaration,
  observation,
}: Pick<Facts, 'declaration' | 'observation'>): ExpiringCertificate[] {
  const { renew_before_hours: hours } = declaration.certificates;
  const found = Object.keys(observation.nodes).flatMap((node) =>
    components.flatMap((component) => {
      const because = describeOverdueCertificate(heldCertificates(observation, node, component), observation.at, hours);
      return because === undefined ? [] : [{ node, component, because }];
    }),
  );
  return found.slice(0, maxListed);
}

/**
 * Returns the seconds (at least 1) until the next certificate must be renewed, or Infinity if no renewal is ahead. Certificates that are
 * already due are ignored, because the current operation renews them or has just failed to renew them.
 */
export function secondsUntilRenewal(cluster: { declaration: Declaration; observation: Observation }): number {
  const { renewBeforeHours } = lifetimesOf(cluster.declaration);
  const now = Date.parse(cluster.observation.at);
  const times = allHeldCertificates(cluster).map(({ certificate }) => renewsAt(certificate, renewBeforeHours));
  const next = Math.min(Infinity, ...times.filter((time) => time > now));
  return Math.max(1, Math.ceil((next - now) / 1000));
}
