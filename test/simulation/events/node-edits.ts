import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { controlPlanes, nodeNamed, workerNodesOf } from '../../../cluster/declaration/nodes.ts';
import type { DeclarationEdit } from '../change.ts';
import { spareControlPlane, spareWorker, type FleetShape } from '../model/fleet.ts';
import { pick } from '../schedules.ts';

interface NodesChange {
  /**
   * `another worker` adds a worker node, and `no worker` removes one. `swap` replaces one control plane, and `swap all` replaces all of
   * them. `grow` adds two control planes, and `shrink` removes two.
   */
  kind: 'another worker' | 'no worker' | 'swap' | 'swap all' | 'grow' | 'shrink';
  shape: FleetShape;
  declaration: Declaration;
  /** A number from the schedule that selects the control plane to remove. */
  choice: number;
}

/** An edit that adds free machines to the declaration, removes declared nodes, or does both. */
export function addOrRemoveNodesEdit({ kind, shape, declaration, choice }: NodesChange): DeclarationEdit | undefined {
  const masters = controlPlanes(declaration);
  const workerNodes = workerNodesOf(declaration);
  const free = freeMachines(shape, declaration);
  const freeMasters = free.filter(({ control_plane }) => control_plane);
  const freeWorkers = free.filter(({ control_plane }) => !control_plane);
  const departing = pick(masters, choice);
  switch (kind) {
    case 'another worker':
      return replaceNodesEdit([], freeWorkers.slice(0, 1));
    case 'no worker':
      return replaceNodesEdit(workerNodes.slice(-1), []);
    case 'swap':
      return freeMasters.length === 0 ? undefined : replaceNodesEdit([departing], freeMasters.slice(0, 1));
    case 'swap all':
      return freeMasters.length < masters.length
        ? undefined
        : replaceNodesEdit(masters, freeMasters.slice(0, masters.length));
    case 'grow':
      return freeMasters.length < 2 ? undefined : replaceNodesEdit([], freeMasters.slice(0, 2));
    case 'shrink':
      return masters.length < 5 ? undefined : replaceNodesEdit([departing, pick(masters, choice + 1)], []);
  }
}

function freeMachines(shape: FleetShape, declaration: Declaration): NodeDeclaration[] {
  return [
    ...Array.from({ length: shape.spareControlPlanes }, (_, index) => spareControlPlane(declaration, shape, index)),
    ...Array.from({ length: shape.spares }, (_, index) => spareWorker(declaration, shape, index)),
    ...initialNodes(shape, declaration),
  ].filter(
    (spare, index, all) =>
      !nodeNamed(declaration, spare.name) && all.findIndex(({ name }) => name === spare.name) === index,
  );
}

/** The nodes that the fleet's first declaration had. */
function initialNodes(shape: FleetShape, declaration: Declaration): NodeDeclaration[] {
  return [
    ...Array.from({ length: shape.controlPlanes }, (_, index) =>
      spareControlPlane(declaration, { ...shape, controlPlanes: 0 }, index),
    ),
    ...Array.from({ length: shape.workers }, (_, index) => spareWorker(declaration, { ...shape, workers: 0 }, index)),
  ];
}

function replaceNodesEdit(removed: NodeDeclaration[], added: NodeDeclaration[]): DeclarationEdit | undefined {
  if (removed.length + added.length === 0) return undefined;
  const names = (nodes: NodeDeclaration[]) => nodes.map(({ name }) => name).join(', ');
  const stays = ({ name }: NodeDeclaration) => !removed.some((one) => one.name === name);
  return {
    name: [
      ...(removed.length > 0 ? [`without ${names(removed)}`] : []),
      ...(added.length > 0 ? [`with ${names(added)}`] : []),
    ].join(', '),
    apply: (before) => ({ ...before, nodes: [...before.nodes.filter(stays), ...added] }),
  };
}

/** A role change: a worker node and a control plane swap roles, or two nodes with the same role both take the other role. */
export function roleChangeEdit(declaration: Declaration, choice: number): DeclarationEdit | undefined {
  const [masters, workerNodes] = [controlPlanes(declaration), workerNodesOf(declaration)];
  const [master, worker] = [masters[choice % masters.length], workerNodes[choice % Math.max(1, workerNodes.length)]];
  const pairs = [master && worker ? [master, worker] : [], workerNodes.slice(0, 2), masters.slice(-2)];
  const flipped = pick(pairs, choice >> 4);
  return flipped.length < 2 || flipped.length === masters.length ? undefined : flipRolesEdit(flipped);
}

function flipRolesEdit(flipped: NodeDeclaration[]): DeclarationEdit {
  const names = flipped.map(({ name }) => name);
  const flipRole = (node: NodeDeclaration) =>
    names.includes(node.name) ? { ...node, control_plane: !node.control_plane } : node;
  return {
    name: `another role for ${names.join(' and ')}`,
    apply: (before) => ({ ...before, nodes: before.nodes.map(flipRole) }),
  };
}
