import { components } from '../components/component.ts';
import type { DrainPurpose } from '../observation.ts';
import type { StepBase, Target } from '../reconcile/step-base.ts';
import { nodesAndReasons, onEachNode } from '../reconcile/step-definition.ts';

/** Cordons a node and tries once to evict its pods. Pods that can't be evicted yet are tried again in the next round. */
export interface DrainNode extends StepBase {
  kind: 'drain-node';
  /** The work that the drain prepares for. */
  before: DrainPurpose;
  targets: Target[];
}

/** Uncordons a drained node, unless a person had already cordoned it before the drain. */
export interface UncordonNode extends StepBase {
  kind: 'uncordon-node';
  targets: Target[];
}

/** Cleans up a node that is no longer declared: removes our containers and files, and deletes its Node object and our records of it. */
export interface RemoveNode extends StepBase {
  kind: 'remove-node';
  targets: Target[];
}

/** Deletes the Node object of a node that is no longer declared and is unreachable. The machine is cleaned up once it is reachable. */
export interface DeleteNodeObject extends StepBase {
  kind: 'delete-node-object';
  targets: Target[];
}

/** Sets and removes labels, annotations and taints of a Node object. */
export interface UpdateNodeAttributes extends StepBase {
  kind: 'update-node-attributes';
  targets: Target[];
}

/** Restarts flanneld on a node that has registered again, so that the other nodes learn how to reach its pods. */
export interface RestartFlannel extends StepBase {
  kind: 'restart-flannel';
  targets: Target[];
}

/** Installs missing CNI programs, and writes the CNI configuration once the Node has its pod CIDR. */
export interface InstallCniConfiguration extends StepBase {
  kind: 'install-cni-configuration';
  targets: (Target & { podCidr?: string })[];
}

/**
 * The order in which components are removed from a node. The kubelet is first, because it would otherwise register the node again. The
 * other components follow in reverse start order. etcd is not listed, because separate steps have already removed the member.
 */
export const componentRemovalOrder = [
  'kubelet' as const,
  ...components.toReversed().filter((component) => component !== 'kubelet' && component !== 'etcd'),
];

const phasesOfDrains = {
  departure: 'departures',
  upgrade: 'components',
  reboot: 'reboots',
  repair: 'repairs',
} as const;

export const nodeSteps = {
  'drain-node': onEachNode<DrainNode>({
    phase: ({ before }) => phasesOfDrains[before],
    title: (step) => `drain ${nodesAndReasons(step)}`,
    run: ({ step: { before }, nodeMandate, activities }) => activities.evictPods({ ...nodeMandate, before }),
    after: (draft, { node }, { predictDrained }, { before }) => predictDrained(draft, node, before),
  }),

  'uncordon-node': onEachNode<UncordonNode>({
    phase: 'components',
    title: (step) => `uncordon ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.uncordonNode(nodeMandate),
    after: (draft, { node }, { predictUncordoned }) => predictUncordoned(draft, node),
  }),

  'remove-node': onEachNode<RemoveNode>({
    phase: 'departures',
    title: (step) => `remove ${nodesAndReasons(step)}`,
    // The file container is the helper container through which the node's files are deleted, so it is removed after the files.
    async run({ nodeMandate, activities }) {
      for (const component of componentRemovalOrder) await activities.removeContainer({ ...nodeMandate, component });
      await activities.deleteNodeObject(nodeMandate);
      await activities.removeFiles(nodeMandate);
      await activities.removeFileContainer(nodeMandate);
      await activities.forgetNode(nodeMandate);
    },
    after: (draft, { node }, { predictNodeRemoved }) => predictNodeRemoved(draft, node),
  }),

  'delete-node-object': onEachNode<DeleteNodeObject>({
    phase: 'departures',
    title: (step) => `delete the Node object of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.deleteNodeObject(nodeMandate),
    after: (draft, { node }, { predictNodeObjectDeleted }) => predictNodeObjectDeleted(draft, node),
  }),

  'update-node-attributes': onEachNode<UpdateNodeAttributes>({
    phase: 'node-attributes',
    title: (step) => `update attributes of ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.updateNodeAttributes(nodeMandate),
    after: (draft, { node }, { predictNodeAttributes }) => predictNodeAttributes(draft, node),
  }),

  'restart-flannel': onEachNode<RestartFlannel>({
    phase: 'node-attributes',
    title: (step) => `restart flanneld on ${nodesAndReasons(step)}`,
    run: ({ nodeMandate, activities }) => activities.restartFlannel(nodeMandate),
    after: (draft, _target, { predictFlannelRunning }) => predictFlannelRunning(draft),
  }),

  'install-cni-configuration': onEachNode<InstallCniConfiguration>({
    phase: 'node-attributes',
    title: (step) => `install the CNI configuration on ${nodesAndReasons(step)}`,
    run: ({ target: { podCidr }, nodeMandate, activities }) =>
      activities.installCniConfiguration({ ...nodeMandate, ...(podCidr !== undefined && { podCidr }) }),
    after: (draft, { node }, { predictCniConfigured }) => predictCniConfigured(draft, node),
  }),
};
