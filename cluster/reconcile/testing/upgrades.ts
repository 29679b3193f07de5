import type { Component } from '../../components/component.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { parseDeclaration } from '../../declaration/parse/parse.ts';
import { decide } from '../decide.ts';
import type { Facts } from '../facts.ts';
import { predict } from '../../forecast/predict.ts';
import { converged, declareInstead, requireObservedNode } from './fleet.ts';
import { summarizeSteps, type Change } from './situations.ts';

export const [older, newer] = ['1.33.13', '1.34.4'];

/** Declares three control planes and three worker nodes at this version. Two kubelets are updated at a time. */
export function declareVersion(version: string, etcd = 'v3.6.16', drains = 0): Declaration {
  const machine = (name: string, octet: number, extraFields = '') =>
    `  - {address: 10.0.0.${octet}, hostname: ${name}, user: cke${extraFields}}`;
  const nodes = [
    ...[1, 2, 3].map((n) => machine(`cp-${n}`, 10 + n, ', control_plane: true')),
    ...[1, 2, 3].map((n) => machine(`worker-${n}`, 20 + n)),
  ];
  const parsed = parseDeclaration(`name: test
kubernetes_version: ${version}
images: {etcd: 'quay.io/coreos/etcd:${etcd}'}
update_strategy: {max_concurrent_updates: 2, max_concurrent_drains: ${drains}}
nodes:
${nodes.join('\n')}
service_subnet: 10.96.0.0/16
pod_subnet: 10.244.0.0/16
`);
  if (parsed.outcome === 'refused') throw new Error(JSON.stringify(parsed.problems));
  return parsed.declaration;
}

export const factsForUpgrade = (from = declareVersion(older), to = declareVersion(newer)): Facts =>
  declareInstead(converged(from), to);

/** Makes version upgrades need an approval, which nobody has given. */
export const awaitingApproval: Change = ({ declaration, ...facts }) => ({
  ...facts,
  declaration: { ...declaration, approvals: { ...declaration.approvals, required_for: ['version-upgrade'] } },
});

/** Gives a container the image of another Kubernetes version. */
export const runsVersion =
  (component: Component, name: string, version: string): Change =>
  (facts) => {
    const { containers } = requireObservedNode(facts, name);
    const container = containers[component];
    if (container?.spec === undefined) throw new Error(`${component} on ${name} has no spec`);
    containers[component] = { ...container, spec: container.spec.replace(/:v1\.\d+\.\d+/, `:v${version}`) };
    return facts;
  };

/** The rounds of an operation in which every step succeeds. */
export function rounds(facts: Facts): string[][] {
  const found: string[][] = [];
  let { observation } = facts;
  for (;;) {
    const plan = decide({ ...facts, observation });
    if (plan.steps.length === 0 || found.length > 40) return found;
    found.push(summarizeSteps(plan, facts));
    for (const step of plan.steps) observation = predict(step, { declaration: facts.declaration, observation });
  }
}
