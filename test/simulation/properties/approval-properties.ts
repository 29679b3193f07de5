import type { ApprovalSubject } from '../../../cluster/approvals/approval.ts';
import type { Component } from '../../../cluster/components/component.ts';
import { parseImageReference } from '../../../cluster/declaration/image-reference.ts';
import type { ApprovalReason } from '../../../cluster/declaration/maintenance.ts';
import { controlPlanes, nodeNamed } from '../../../cluster/declaration/nodes.ts';
import type { Decision } from '../calls/calls.ts';
import { memberOn } from '../model/etcd.ts';
import { directoryState } from '../model/observe.ts';
import { serves } from '../model/serving.ts';
import { imageOf } from '../model/versions.ts';
import { hostOf, recordViolation, type Host, type ModelContainer, type World } from '../model/world.ts';

// This file checks property P11: an action that needs approval under the policy happens only if an approval for exactly that action was
// valid when the action was decided.

interface ActionContext {
  world: World;
  decision: Decision | undefined;
}

interface RequiredApproval {
  risk: ApprovalReason;
  subject: Partial<ApprovalSubject>;
  /** Set if the action removes an etcd voter, or the node of a voter. */
  removes?: 'a voter';
  /** The action, as the violation message describes it. */
  what: string;
}

function checkApproved({ world, decision }: ActionContext, required: RequiredApproval): void {
  if (decision === undefined || !policyRequiresApproval(decision, required)) return;
  const { subject, what } = required;
  const wanted = Object.entries({ ...subject, revision: decision.revision });
  const allowed = decision.approved.some((one) =>
    wanted.every(([field, value]) => one[field as keyof ApprovalSubject] === value),
  );
  if (!allowed) recordViolation(world, 'P11', `${what}, but nobody has approved ${JSON.stringify(subject)}`);
}

/** D-05: removing a voter while only one control plane is declared always needs approval, whatever the policy says. */
function policyRequiresApproval({ declaration }: Decision, { risk, removes }: RequiredApproval): boolean {
  const leavesOneControlPlane = removes === 'a voter' && controlPlanes(declaration).length === 1;
  return leavesOneControlPlane || declaration.approvals.required_for.includes(risk);
}

/** Called right before a member is removed from etcd. Removing a learner puts no data at risk, so it needs no approval. */
export function checkMemberRemovalApproved(context: ActionContext, memberId: string): void {
  const { world, decision } = context;
  const member = world.etcd.members.find((one) => one.memberId === memberId);
  if (member?.role !== 'voter' || decision === undefined) return;
  const { node } = member;
  const what = `the voter on ${node} was removed`;
  const declaredNode = nodeNamed(decision.declaration, node);
  const hasLostData = declaredNode?.control_plane === true && directoryState(world, hostOf(world, node)) !== 'intact';
  if (hasLostData) {
    const subject = { kind: 'make-member-anew', target: node, from: `member ${memberId}` };
    return checkApproved(context, { risk: 'data-loss', subject, what });
  }
  const to = declaredNode === undefined ? 'gone' : declaredNode.control_plane ? 'a new member' : 'worker';
  checkApproved(context, {
    risk: 'control-plane-removal',
    removes: 'a voter',
    subject: { kind: 'remove-node', target: node, to },
    what,
  });
}

/** Called right before anything is removed from a node that is no longer declared. */
export function checkTeardownApproved(context: ActionContext, node: string, what: string): void {
  const { decision, world } = context;
  if (decision === undefined || nodeNamed(decision.declaration, node) !== undefined) return;
  const isVoter = memberOn(world, node)?.role === 'voter';
  const risk = isVoter || world.records.nodes?.[node]?.control_plane ? 'control-plane-removal' : 'worker-removal';
  checkApproved(context, {
    risk,
    ...(isVoter && { removes: 'a voter' }),
    subject: { kind: 'remove-node', target: node, to: 'gone' },
    what: `${what} on ${node}`,
  });
}

interface StopContext extends ActionContext {
  host: Host;
  container: ModelContainer;
}

/** Called right before a container is stopped. `newSpec` is the text of the replacement's spec, or undefined if there is no replacement. */
export function checkStopApproved(context: StopContext, newSpec: string | undefined): void {
  const { host, container, world } = context;
  const { component } = container;
  // The removal of an etcd member is checked separately, and stopping a member during bootstrap disrupts nothing.
  if (component === 'etcd' && (newSpec === undefined || world.records.etcd.state !== 'done')) return;
  if (newSpec === undefined) return checkTeardownApproved(context, host.name, `${component} was stopped`);
  checkUpgradeApproved(context, newSpec);
  if (stopCausesOutage(context)) {
    const kind = component === 'etcd' ? 'restart-etcd-member' : 'run-component';
    const subject = { kind, target: host.name, from: container.id.slice(0, 12) };
    checkApproved(context, {
      risk: 'outage',
      subject,
      what: `${component} on ${host.name} was stopped, which causes an outage`,
    });
  }
}

function checkUpgradeApproved(context: StopContext, newSpec: string): void {
  const { host, container, world } = context;
  const [from, to] = [container.spec, newSpec].map((spec) => parseImageReference(imageOf(world, spec))?.tag);
  if (from === undefined || to === undefined || from === to) return;
  const subject = { kind: 'upgrade', target: productOf(container.component), from, to };
  checkApproved(context, {
    risk: 'version-upgrade',
    subject,
    what: `${container.component} on ${host.name} got ${to}`,
  });
}

const productOf = (component: Component): string => (component.startsWith('kube') ? 'kubernetes' : component);

/**
 * Whether stopping the container causes an outage: the container is healthy, and is the only API server or one of at most two etcd members.
 * A container that started less than 10 s ago does not count, because the operation may not have seen it healthy yet.
 */
function stopCausesOutage({ world, decision, host, container }: StopContext): boolean {
  const { component, startedAt } = container;
  if (world.now - startedAt < 10 || !serves(world, host, component)) return false;
  if (component === 'etcd') return memberOn(world, host.name)?.role === 'voter' && world.etcd.members.length <= 2;
  return component === 'kube-apiserver' && decision !== undefined && controlPlanes(decision.declaration).length === 1;
}
