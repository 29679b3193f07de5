import { controlPlanes } from '../declaration/nodes.ts';
import { nothing, placements, type PlanningRule } from './facts.ts';
import { startUpSeconds } from '../components/rollout/placement.ts';

/** Reports a wait or a blocker if an API server is healthy but Kubernetes can't be observed. Unknown must not count as healthy (P10). */
export const kubernetesObservability: PlanningRule = (facts) => {
  const { kubernetes } = facts.observation;
  if (kubernetes.state === 'observed') return nothing;
  const serving = placements(facts, 'kube-apiserver', controlPlanes(facts.declaration)).filter(
    (one) => one.condition === 'healthy',
  );
  if (serving.length === 0) return nothing;
  const because = `Kubernetes can't be observed: ${kubernetes.because}`;
  if (serving.some(({ container }) => (container?.upSeconds ?? 0) < startUpSeconds))
    return { ...nothing, waits: [{ on: 'Kubernetes', kind: 'kubernetes-unobserved', because, until: 'started' }] };
  const nodes = serving.map(({ node }) => node.name);
  const fix = `cke-client why ${nodes[0]}`;
  return {
    ...nothing,
    blockers: [{ gate: 'kubernetes-unobservable', code: 'KubernetesUnavailable', nodes, because, fix }],
  };
};
