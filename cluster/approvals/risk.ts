import type { HashedSubject } from './approval.ts';
import { canonicalJson } from '../canonical.ts';
import { componentInfo, type Component } from '../components/component.ts';
import { parseImageReference } from '../declaration/image-reference.ts';
import type { ApprovalReason } from '../declaration/maintenance.ts';
import { controlPlanes, nodeNamed } from '../declaration/nodes.ts';
import type { Observation, ObservedNode } from '../observation.ts';
import { machineAddress } from '../maintenance/repair.ts';
import type { ContainerTarget, Target } from '../reconcile/step-base.ts';
import type { Step } from '../reconcile/step.ts';
import { formerControlPlanes, imageOf, usableNode, type Facts } from '../reconcile/facts.ts';
import { installationOf } from '../components/rollout/wanted-spec.ts';

/** A risk that a step carries. The approval policy may require an approval for the risk. */
export interface Risk {
  risk: ApprovalReason;
  subject: Omit<HashedSubject, 'revision'>;
  because: string;
  /** Who requested the step with a command; absent when the declaration caused it. */
  askedBy?: string;
  /** Set if the step needs approval regardless of the declaration's policy. */
  needsApproval?: 'always';
}

/**
 * Returns the risks of a step for one target. Most steps have none. An upgrade needs a single approval for all nodes and all Kubernetes
 * components. Every other risk needs one approval per node.
 */
export function risksOf(step: Step, target: Target | ContainerTarget, facts: Facts): Risk[] {
  return [
    ...removalRisks(step, target, facts),
    ...upgradeRisks(step, target, facts),
    ...rebootRisks(step, target, facts),
    ...repairRisks(step, target, facts),
    ...outageRisks(step, target, facts),
  ];
}

/** Each requested reboot needs its own approval. */
function rebootRisks(step: Step, { node }: Target, { observation }: Facts): Risk[] {
  const request = observation.records.reboots?.[node];
  if (step.kind !== 'drain-node' || step.before !== 'reboot' || request === undefined) return [];
  const subject = { kind: 'reboot-node', target: node, from: `asked for at ${request.at}`, to: 'rebooted' };
  return [{ risk: 'reboot', subject, because: `${request.by} wants it rebooted`, askedBy: request.by }];
}

/** Each requested repair needs one approval, however many steps the repair has. */
function repairRisks(step: Step, { node }: Target, { declaration, observation }: Facts): Risk[] {
  const request = observation.records.repairs?.[machineAddress(declaration, node)];
  const isRepairStep = step.kind === 'repair-machine' || (step.kind === 'drain-node' && step.before === 'repair');
  if (!isRepairStep || request === undefined) return [];
  const subject = { kind: 'repair-machine', target: node, from: `asked for at ${request.at}`, to: request.operation };
  const because = `${request.by} wants it repaired: ${request.operation}`;
  return [{ risk: 'repair', subject, because, askedBy: request.by }];
}

/**
 * D-05: the warning shown when the cluster shrinks to one control plane. The warning is omitted if the removed node is no longer an
 * etcd voter, e.g. because etcd was restored without that node.
 */
const singleControlPlaneWarning =
  'a cluster with only one control plane tolerates no failure; neither does etcd while it has two members on the way down to one';

/** All steps that remove one node from the cluster, or one control plane from etcd, share one approval. */
function removalRisks(step: Step, { node, because }: Target, { declaration, observation }: Facts): Risk[] {
  if (step.kind === 'remove-etcd-member' && step.manner === 'lost-data') {
    const subject = { kind: 'make-member-anew', target: node, from: `member ${step.memberId}`, to: 'a new member' };
    return [{ risk: 'data-loss', subject, because }];
  }
  if (!isNodeRemovalStep(step)) return [];
  const leaving = observation.departing?.[node]?.node ?? observation.records.nodes?.[node];
  const declaredNode = nodeNamed(declaration, node);
  if (declaredNode !== undefined && step.kind !== 'remove-etcd-member') return [];
  const isMember = step.kind === 'remove-etcd-member' || mayVote(observation, node);
  if (isMember || leaving?.control_plane) {
    const to = declaredNode === undefined ? 'gone' : declaredNode.control_plane ? 'a new member' : 'worker';
    const subject = { kind: 'remove-node', target: node, from: 'control plane', to };
    return isMember && controlPlanes(declaration).length === 1
      ? [
          {
            risk: 'control-plane-removal',
            subject,
            because: `${because}; ${singleControlPlaneWarning}`,
            needsApproval: 'always',
          },
        ]
      : [{ risk: 'control-plane-removal', subject, because }];
  }
  const subject = { kind: 'remove-node', target: node, from: 'worker', to: 'gone' };
  return [{ risk: 'worker-removal', subject, because }];
}

/**
 * Whether the node has or may have an etcd voter. A control plane can be redeclared as a worker node and then removed from the declaration
 * before its etcd member is removed. Such a node still counts as a control plane.
 */
function mayVote({ etcd, records }: Observation, node: string): boolean {
  if (etcd.state === 'observed') return etcd.members.some((one) => one.node === node && one.role === 'voter');
  const membership = records.etcd.state === 'never' ? undefined : records.etcd.memberships[node];
  return membership !== undefined && membership.state !== 'removed';
}

const nodeRemovalStepKinds: Step['kind'][] = ['drain-node', 'stop-component', 'remove-node', 'delete-node-object'];

function isNodeRemovalStep(step: Step): boolean {
  if (step.kind === 'remove-etcd-member') return step.manner !== 'learner';
  return nodeRemovalStepKinds.includes(step.kind);
}

function outageRisks(step: Step, target: Target | ContainerTarget, facts: Facts): Risk[] {
  const { kind, disruption } = step;
  if (disruption !== 'outage') return [];
  const container = 'containerId' in target ? target.containerId?.slice(0, 12) : undefined;
  const component = replacedComponent(step);
  const change = canonicalJson(component ? installationOf(component, target.node, facts) : {});
  const subject = { kind, target: target.node, from: container ?? 'as it is', to: target.because, change };
  return [{ risk: 'outage', subject, because: `no other instance is available during this step; ${target.because}` }];
}

/**
 * Reports an upgrade if the step changes the tag or digest of a component's image. A change of the registry alone is not an upgrade. If
 * the node has no container for the component, the wanted image is compared with the images on the control planes.
 */
function upgradeRisks(step: Step, { node }: Target, facts: Facts): Risk[] {
  const component = replacedComponent(step);
  if (component === undefined) return [];
  const currentImage = imageOf(facts, usableNode(facts, node)?.containers[component]);
  const wanted = facts.declaration.images[componentInfo[component].image];
  const to = versionOf(wanted);
  const from = versionOf(currentImage) ?? otherVersionOnControlPlanes(facts, component, to);
  if (from === undefined || to === undefined || from === to) return [];
  const target = productOf(componentInfo[component].image);
  const subject = { kind: 'upgrade', target, from, to };
  return [{ risk: 'version-upgrade', subject, because: `${target} goes from ${from} to ${to}` }];
}

/**
 * Returns a version other than `to` that the component has on a control plane. Former control planes count only if no declared control
 * plane has the component, as when the only control plane is replaced.
 */
function otherVersionOnControlPlanes(facts: Facts, component: Component, to: string | undefined): string | undefined {
  const versionsOn = (nodes: (ObservedNode | undefined)[]) =>
    nodes.flatMap((seen) => versionOf(imageOf(facts, seen?.containers[component])) ?? []);
  const declared = versionsOn(controlPlanes(facts.declaration).map(({ name }) => usableNode(facts, name)));
  return (declared.length > 0 ? declared : versionsOn(formerControlPlanes(facts))).find((version) => version !== to);
}

function replacedComponent(step: Step): Component | undefined {
  if (step.kind === 'run-component') return step.component;
  if (step.kind === 'drain-node' && step.before === 'upgrade') return 'kubelet';
  if (step.kind === 'add-etcd-member' || step.kind === 'settle-etcd-member') return 'etcd';
  return step.kind === 'restart-etcd-member' && step.manner === undefined ? 'etcd' : undefined;
}

/** The product that an image belongs to: `kubernetes` for all kube* images, and otherwise the name of the image. */
export function productOf(image: string): string {
  return image.startsWith('kube') ? 'kubernetes' : image;
}

function versionOf(image: string | undefined): string | undefined {
  const { tag, digest } = parseImageReference(image ?? '') ?? {};
  return digest === undefined ? tag : [tag, digest.slice(0, 19)].filter((part) => part !== undefined).join('@');
}
