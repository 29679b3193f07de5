import { firstUpkeepSeed } from '../fleets.ts';
import type { Hunt } from './hunt.ts';
import type { Edit } from './mutate.ts';
import type { NamedTest } from './named-test.ts';

/**
 * A version of the program that lacks one guard, or does something that a rule forbids outright. If a second guard would mask the
 * removal, the mutant lacks both guards, and `removes` names both.
 */
export interface Mutant {
  /** The id of the rule or property in docs/rules.md, or a plain name if the guard has no id there. */
  rule: string;
  removes: string;
  edits: Edit[];
  hunt: Hunt | { in: 'a test'; test: NamedTest };
}

export type Row = [rule: string, removes: string, ...edits: Edit[]];

/** The maximum number of schedules to run before a mutant counts as escaped. */
const most = 4000;

/** Mutants that are caught by checking all small states. */
export const inStates = (rows: Row[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, hunt: { in: 'small states' } }));

/** Mutants that are caught by schedules of faults. */
export const inSchedules = (rows: Row[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, hunt: { in: 'schedules', most, from: 1 } }));

/** Mutants that are caught by schedules in which versions and roles change and people answer approval requests. */
export const inUpkeep = (rows: Row[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({
    rule,
    removes,
    edits,
    hunt: { in: 'schedules', most, from: firstUpkeepSeed },
  }));

/** Mutants that are caught by a named test, because the removed guard is in a layer that the model does not cover. */
export const inTest = (test: NamedTest, rows: Row[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, hunt: { in: 'a test', test } }));

/** The maximum number of rotation schedules per mutant. Each takes as long as dozens of ordinary schedules. */
const mostRotations = 150;

/** Mutants that are caught by rotation schedules. */
export const inRotations = (rows: Row[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, hunt: { in: 'rotations', most: mostRotations } }));

/** An edit that deletes the matched text, such as part of a condition. */
export const gone = (edit: Omit<Edit, 'put'>): Edit => ({ ...edit, put: '' });

/** An edit that replaces a check with the verdict `allowed`. */
export const allowed = (edit: Omit<Edit, 'put'>): Edit => ({ ...edit, put: 'allowed,' });
