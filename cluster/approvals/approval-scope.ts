import type { ApprovalSubject } from './approval.ts';
import { componentSpec } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { policyRequirements } from './decide-approvals.ts';
import { productOf } from './risk.ts';

type PartSelector = (declaration: Declaration) => unknown;

/**
 * A placeholder for the etcd membership that `componentSpec` needs. Its value is irrelevant, since only declared settings are compared.
 */
const membership = { start: 'settled', directory: '' } as const;

/**
 * Returns selectors for the parts of a declaration that can cause the given approval request. The person who last changed one of these
 * parts counts as the requester. Other people can therefore edit the rest of the declaration without becoming requesters. Pure.
 */
export function declarationPartsBehind({ kind, target, from }: ApprovalSubject): PartSelector[] {
  const onNode = (part: (declaration: Declaration, node: Declaration['nodes'][number]) => unknown): PartSelector[] => [
    (declaration) => declaration.nodes.filter(({ name }) => name === target).map((node) => part(declaration, node)),
  ];
  const specOf = (component: Component) =>
    onNode((declaration, node) => componentSpec({ declaration, node, component, membership }));

  switch (kind) {
    case 'change-approvals':
      return from
        .split(', ')
        .map((requirement) => (declaration) => policyRequirements(declaration.approvals).includes(requirement));
    case 'remove-node':
      return onNode((_, { address, control_plane }) => [address, control_plane]);
    case 'upgrade':
      return [({ images }) => Object.entries(images).filter(([image]) => productOf(image) === target)];
    // The next two kinds need approval only if they cause an outage, by restarting the only API server or a member that etcd needs
    // for its quorum.
    case 'run-component':
      return specOf('kube-apiserver');
    case 'restart-etcd-member':
      return specOf('etcd');
    default:
      return [(declaration) => declaration];
  }
}
