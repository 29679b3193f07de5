import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import type { Acceptance } from '../acceptance.ts';
import type { DeclarationEdit } from '../change.ts';
import {
  badFlag,
  editableComponents,
  withExtraArgs,
  withTierLabel,
  type EditableComponent,
  type FleetShape,
} from '../model/fleet.ts';
import { newestDeclaration, logTrace } from '../model/world.ts';
import { addOrRemoveNodesEdit, roleChangeEdit } from './node-edits.ts';
import { pick } from '../schedules.ts';
import type { Simulation } from '../simulation.ts';
import { pickEtcdUpgrade, pickKubernetesUpgrade } from './upgrade-edits.ts';

/**
 * `good again` removes all bad flags. `another worker` adds a worker node, and `no worker` removes one. `swap` replaces one control plane,
 * and `swap all` replaces all. `grow` adds two control planes, and `shrink` removes two. `role` changes the roles of two nodes.
 */
export type EditKind =
  | 'args'
  | 'bad flag'
  | 'good again'
  | 'label'
  | 'another worker'
  | 'no worker'
  | 'swap'
  | 'swap all'
  | 'grow'
  | 'shrink'
  | 'role'
  | 'kubernetes version'
  | 'etcd version';

export interface EditContext {
  simulation: Simulation;
  shape: FleetShape;
  /** The components whose options may be edited. */
  editedComponents: readonly EditableComponent[];
  /** The kinds of edit to choose from. A kind that is listed more often is chosen more often. */
  edits: readonly EditKind[];
  isAccepted: Acceptance;
}

/** Simulates a person who edits the declaration. `choice` is a number from the schedule that selects the edit. */
export function edit(context: EditContext, choice: number): void {
  const { world, safety } = context.simulation;
  const before = newestDeclaration(world);
  const change = changeOf(context, before, choice);
  const after = change === undefined ? before : change.apply(before);
  if (change === undefined || after === before || !context.isAccepted(world, after)) return;
  world.declarations.push(after);
  safety.badSpecHosts.clear();
  logTrace(world, `the declaration changes: ${change.name}, now revision ${world.declarations.length}`);
}

function changeOf(
  { shape, editedComponents, edits }: EditContext,
  declaration: Declaration,
  choice: number,
): DeclarationEdit | undefined {
  const kind = pick(edits, choice);
  const remainingChoice = Math.floor(choice / edits.length);
  const editedComponent = pick(editedComponents, remainingChoice);
  switch (kind) {
    case 'args': {
      const argument = `--v=${(remainingChoice >> 3) % 3}`;
      return {
        name: `${editedComponent} ${argument}`,
        apply: (before) => withExtraArgs(before, editedComponent, [argument]),
      };
    }
    case 'bad flag':
      return {
        name: `${editedComponent} ${badFlag}`,
        apply: (before) => withExtraArgs(before, editedComponent, [badFlag]),
      };
    case 'good again':
      return removeBadFlagsEdit;
    case 'label': {
      const [name, value] = [pick(declaration.nodes, remainingChoice).name, `tier-${(remainingChoice >> 3) % 3}`];
      return { name: `label ${value} on ${name}`, apply: (before) => withTierLabel(before, name, value) };
    }
    case 'role':
      return roleChangeEdit(declaration, remainingChoice);
    case 'kubernetes version':
      return pickKubernetesUpgrade(declaration, remainingChoice);
    case 'etcd version':
      return pickEtcdUpgrade(declaration, remainingChoice);
    default:
      return addOrRemoveNodesEdit({ kind, shape, declaration, choice: remainingChoice });
  }
}

export const removeBadFlagsEdit: DeclarationEdit = { name: 'no bad flags', apply: withoutBadFlags };

function withoutBadFlags(declaration: Declaration): Declaration {
  return editableComponents
    .filter((component) => declaration.options[component].extra_args.includes(badFlag))
    .reduce((after, component) => withExtraArgs(after, component, []), declaration);
}
