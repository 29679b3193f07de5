import type { ApprovalSubject } from '../approval.ts';
import { componentSpec } from '../components/component-spec.ts';
import type { Component } from '../components/component.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { demands } from './approvals.ts';
import { productOf } from './risk.ts';

type Part = (declaration: Declaration) => unknown;

/** A placeholder: any membership will do, since only the declared settings are compared. */
const membership = { start: 'settled', directory: '' } as const;

/**
 * The parts of a declaration that can lead to a question for approval. Whoever last changed one of these parts counts as the person who
 * requested the step. So other people may change everything else while the question waits. Pure.
 */
export function partsAskedAbout({ kind, target, from }: ApprovalSubject): Part[] {
  const onNode = (part: (declaration: Declaration, node: Declaration['nodes'][number]) => unknown): Part[] => [
    (declaration) => declaration.nodes.filter(({ name }) => name === target).map((node) => part(declaration, node)),
  ];
  const specOf = (component: Component) =>
    onNode((declaration, node) => componentSpec({ declaration, node, component, membership }));

  switch (kind) {
    case 'change-approvals':
      return from.split(', ').map((demand) => (declaration) => demands(declaration.approvals).includes(demand));
    case 'remove-node':
      return onNode((_, { address, control_plane }) => [address, control_plane]);
    case 'upgrade':
      return [({ images }) => Object.entries(images).filter(([image]) => productOf(image) === target)];
    // Outages happen only if there is a single API server, or too few etcd members.
    case 'run-component':
      return specOf('kube-apiserver');
    case 'restart-etcd-member':
      return specOf('etcd');
    default:
      return [(declaration) => declaration];
  }
}
