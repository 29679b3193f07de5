import { canonicalJson } from '../canonical.ts';
import { cniConfiguration } from '../components/specs/cni.ts';
import type { NodeDeclaration } from '../declaration/declaration.ts';
import { toEnrolledNode } from '../declaration/enrolled.ts';
import { mayBePoweredOff } from '../maintenance/out-of-service.ts';
import { memoByIdentity } from '../memo.ts';
import type { EnrolledNode, UnreachableNode } from '../observation.ts';
import {
  isPrepared,
  nothing,
  usableNode,
  type FoundBlocker,
  type FoundWait,
  type PlanningRule,
  type Facts,
} from '../reconcile/facts.ts';
import type { Target } from '../reconcile/step-base.ts';
import { flannelAnnotation } from '../resources/built-in/labels.ts';
import { lacksPodNetwork } from '../resources/built-in/pod-health.ts';
import { kubernetesNode } from '../view.ts';
import { attributeChanges } from './attribute-changes.ts';

/** Seconds that a node may take to become Ready after its kubelet has started. After that time, a blocker is reported. */
const readySeconds = 180;

/** Sets the declared labels, annotations and taints of Node objects, and removes the ones that are no longer declared. */
export const nodeAttributes: PlanningRule = ({ declaration, observation }) => {
  const targets = declaration.nodes.flatMap((node) => {
    const live = kubernetesNode(observation, node.name);
    if (live === undefined) return [];
    const owned = observation.records.ownedAttributes[node.name] ?? { labels: [], annotations: [], taints: [] };
    const changes = attributeChanges({ declaration, node, live, owned });
    return changes === undefined ? [] : [{ node: node.name, because: changes.because }];
  });
  if (targets.length === 0) return nothing;
  return { ...nothing, steps: [{ kind: 'update-node-attributes', targets, disruption: 'none' }] };
};

/**
 * Installs the CNI configuration as soon as a node has its pod CIDR. Flannel's waits for flanneld too: until that has run, a node that was
 * in a cluster before would give its pods addresses from its former pod CIDR. The step also installs missing CNI programs, so it
 * runs for a node that an add-on has made Ready without them.
 */
export const cniConfigurations: PlanningRule = (facts) => {
  const { declaration, observation } = facts;
  const targets = declaration.nodes.flatMap((node) => {
    const { podCidr, annotations = {}, ready } = kubernetesNode(observation, node.name) ?? {};
    if (declaration.network === 'flannel' && !(flannelAnnotation in annotations)) return [];
    const wanted = cniConfiguration({ declaration, node, podCidr });
    const seen = usableNode(facts, node.name);
    if (seen === undefined || !isPrepared(seen)) return [];
    if (wanted === undefined)
      return seen.cniPrograms === 'missing' && ready === 'true'
        ? [{ node: node.name, because: 'its CNI programs are missing' }]
        : [];
    if (observation.records.cniConfigurations[node.name] === wanted.text) return [];
    const because = podCidr === undefined ? 'it is declared' : `its pod CIDR is ${podCidr}`;
    return [{ node: node.name, because, ...(podCidr !== undefined && { podCidr }) }];
  });
  if (targets.length === 0) return nothing;
  return { ...nothing, steps: [{ kind: 'install-cni-configuration', targets, disruption: 'none' }] };
};

/**
 * Reports a blocker for each node that is not Ready although its kubelet has run for `readySeconds`. Before that time is up, the plan
 * only reports that it waits for the node. Without a declared network or CNI configuration, the operation waits only briefly,
 * because the node may stay not Ready until a person installs a network add-on.
 */
export const readiness: PlanningRule = (facts) => {
  const blockers: FoundBlocker[] = [];
  const waits: FoundWait[] = [];
  const { kubernetes } = facts.observation;
  const isNetworkReported = kubernetes.state === 'observed' && kubernetes.network?.idle !== undefined;
  for (const { name } of facts.declaration.nodes) {
    const node = kubernetesNode(facts.observation, name);
    const kubelet = usableNode(facts, name)?.containers.kubelet;
    if (node === undefined || node.ready === 'true' || kubelet === undefined || mayBePoweredOff(facts, name)) continue;
    if (isNetworkReported && lacksPodNetwork(node)) continue;
    const reason = {
      kind: 'not-ready',
      because: `${name} is not Ready: ${node.readyMessage}`,
      quote: node.readyMessage,
    };
    const { network } = facts.declaration;
    const hasCni = network !== 'none' || facts.observation.records.cniConfigurations[name] !== undefined;
    if (kubelet.upSeconds < readySeconds) waits.push({ on: name, ...reason, ...(hasCni && { until: 'started' }) });
    else
      blockers.push({
        gate: 'node-not-ready',
        code: 'NotHealthy',
        node: name,
        ...reason,
        fix: `cke-client why ${name}`,
      });
  }
  return { ...nothing, blockers, waits };
};

/** Applies built-in objects that are missing, or whose fields differ from the values that this program sets. */
export const kubernetesObjects: PlanningRule = ({ observation }) => {
  const { kubernetes } = observation;
  if (kubernetes.state !== 'observed' || kubernetes.outdatedObjects.length === 0) return nothing;
  return {
    ...nothing,
    steps: [{ kind: 'apply-objects', objects: kubernetes.outdatedObjects, disruption: 'none' }],
  };
};

/**
 * Prepares new nodes before any other step touches them. Preparation runs the preflight checks, pulls the images, and creates the helper
 * container through which files are written to the node.
 */
export const prepare: PlanningRule = (facts) => {
  const targets = facts.declaration.nodes.flatMap((node): Target[] => {
    const observed = usableNode(facts, node.name);
    if (observed === undefined) return [];
    if (!isPrepared(observed)) return [{ node: node.name, because: 'the node is new' }];
    return isOnRecord(facts, node) ? [] : [{ node: node.name, because: 'its address and user are not on record yet' }];
  });
  if (targets.length === 0) return nothing;
  return { ...nothing, steps: [{ kind: 'prepare-nodes', targets, disruption: 'none' }] };
};

const cachedEnrolledNode = memoByIdentity(toEnrolledNode);
const cachedCanonicalJson: (node: EnrolledNode) => string = memoByIdentity(canonicalJson);

/**
 * Whether the node's current address and user are recorded. They are needed to clean up the node after it is removed from the declaration.
 */
function isOnRecord({ observation: { records } }: Facts, node: NodeDeclaration): boolean {
  if (records.nodes === undefined) return true;
  const recorded = records.nodes[node.name];
  return recorded !== undefined && cachedCanonicalJson(recorded) === cachedCanonicalJson(cachedEnrolledNode(node));
}

/** Reports unreachable nodes and the failed steps of this operation as blockers, so that the outcome is not `converged`. */
export const reachability: PlanningRule = ({ declaration, observation, setAside }) => ({
  ...nothing,
  blockers: [
    ...declaration.nodes.flatMap(({ name }) => {
      const seen = observation.nodes[name];
      if (seen?.state === 'observed' || mayBePoweredOff({ declaration, observation }, name)) return [];
      const { code, kind = 'down', because, fix } = seen ?? notObserved(name);
      // Prefer the fix that comes with the error: if Docker is stopped or Vault is sealed, advice to bring the machine back is wrong.
      const advice =
        fix ?? (code === 'NodeUnreachable' ? `bring ${name} back, or take it out of the declaration` : undefined);
      return [
        {
          gate: 'node-unreachable',
          code,
          kind,
          node: name,
          because,
          quote: because,
          ...(advice !== undefined && { fix: advice }),
        },
      ];
    }),
    ...setAside.map(({ step, node, component, code, because, fix }) => ({
      gate: 'step-failed',
      code,
      kind: step,
      quote: because,
      ...(node !== undefined && { node }),
      ...(component && { component }),
      because,
      ...(fix !== undefined && { fix }),
    })),
  ],
});

const notObserved = (name: string): UnreachableNode => ({
  state: 'unreachable',
  code: 'NodeUnreachable',
  because: `${name} was not observed`,
});
