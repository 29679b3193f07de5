import { parseSpec } from '../components/drift.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { controlPlaneNames } from '../declaration/nodes.ts';
import type { ContainerObservation, Observation } from '../observation.ts';
import type { Cipher } from './cipher.ts';

interface CipherRolloutInput {
  declaration: Declaration;
  observation: Observation;
  /** The ciphers (encryption provider and key) that every API server should have. */
  ciphers: Cipher[];
  /** Nodes that a person has excluded from the key change. The check ignores these nodes. */
  without: readonly string[];
}

/** `complete` if every API server that may write to etcd has exactly the wanted ciphers; otherwise `open`, with the reason. */
export type CipherRolloutState = { state: 'complete' } | { state: 'open'; because: string };

/**
 * Checks whether a stage of a key change is complete (C-05, A-05). Every control plane must have a healthy API server with the wanted
 * ciphers, and no other node may have an API server. A control plane that can't be observed keeps the stage incomplete.
 */
export function cipherRolloutState({
  declaration,
  observation,
  ciphers,
  without,
}: CipherRolloutInput): CipherRolloutState {
  const controlPlanes = controlPlaneNames(declaration);
  const wanted = ciphers.join();
  const workers = declaration.nodes.filter(({ name }) => !controlPlanes.includes(name)).map(({ name }) => name);
  const departing = Object.entries(observation.departing ?? {});
  const reasons = [
    ...controlPlanes.map((name) => whyNotServingWantedCiphers(observation, name, wanted)),
    ...workers.map((name) => whyApiServerMayRemain(name, observation.nodes[name], formerRole(observation, name))),
    ...departing.map(([name, { node, seen }]) =>
      whyApiServerMayRemain(name, seen, node.control_plane ? 'control plane' : 'worker'),
    ),
  ];
  const firstReason = reasons.find((one) => one !== undefined && !without.includes(one.node));
  return firstReason === undefined ? { state: 'complete' } : { state: 'open', because: firstReason.because };
}

interface Reason {
  node: string;
  because: string;
}

function whyNotServingWantedCiphers({ nodes }: Observation, node: string, wanted: string): Reason | undefined {
  const seen = nodes[node];
  if (seen?.state !== 'observed') return { node, because: `${node} can't be observed` };
  const container = seen.containers['kube-apiserver'];
  if (container === undefined) return { node, because: `there is no API server on ${node} yet` };
  if (configuredCiphers(container) !== wanted) return { node, because: `the API server on ${node} needs other keys` };
  if (container.state === 'running' && container.health.state === 'healthy') return undefined;
  return { node, because: `the API server on ${node} is not healthy yet` };
}

/**
 * Why an API server may still run on a node that is not a declared control plane. A node that can't be observed counts only if it was a
 * control plane.
 */
function whyApiServerMayRemain(
  node: string,
  seen: Observation['nodes'][string] | undefined,
  previousRole: 'control plane' | 'worker',
): Reason | undefined {
  if (seen?.state !== 'observed')
    return previousRole === 'control plane'
      ? { node, because: `${node} can't be observed, and an API server may still run there` }
      : undefined;
  if (seen.containers['kube-apiserver'] === undefined) return undefined;
  return { node, because: `${node} is no longer a control plane, and still has an API server` };
}

/** A node counts as a former control plane if an etcd membership is recorded for it. */
function formerRole({ records: { etcd } }: Observation, node: string): 'control plane' | 'worker' {
  return etcd.state !== 'never' && etcd.memberships[node] !== undefined ? 'control plane' : 'worker';
}

/**
 * The ciphers that an API server is configured with, joined by commas. They are read from the spec in the container's Docker label.
 * Returns undefined if the container was created by an older release that did not put ciphers into the label.
 */
export function configuredCiphers({ spec }: Pick<ContainerObservation, 'spec'>): string | undefined {
  const file = parseSpec(spec ?? '')?.files.find(({ content }) => content === 'encryption-configuration');
  return file?.content === 'encryption-configuration' ? file.ciphers?.join() : undefined;
}
