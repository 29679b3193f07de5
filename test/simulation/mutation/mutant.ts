import { firstUpgradeSeed } from '../fleets.ts';
import type { MutantSearch } from './search.ts';
import type { Edit } from './mutate.ts';
import type { NamedTest } from './named-test.ts';

/**
 * A version of the program that lacks one safety check (a guard), or does something that a rule forbids outright. If a second guard
 * would still prevent the harm, the mutant lacks both guards, and `removes` names both.
 */
export interface Mutant {
  /** The id of the rule or property in docs/reference/rules.md, or a plain name if the guard has no id there. */
  rule: string;
  /** The guard that the mutant lacks, in words. */
  removes: string;
  edits: Edit[];
  /** Where to search for a failure that the mutant causes: in the simulation, or in one named test. */
  search: MutantSearch | { in: 'a test'; test: NamedTest };
}

export type MutantRow = [rule: string, removes: string, ...edits: Edit[]];

/** The maximum number of schedules (simulation runs with random faults) to try. A mutant that fails none of them has escaped. */
const maxSchedulesPerMutant = 4000;

/** Mutants that are caught by the exhaustive check of all states of small clusters. */
export const caughtBySmallStates = (rows: MutantRow[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, search: { in: 'small states' } }));

/** Mutants that are caught by schedules of faults. */
export const caughtBySchedules = (rows: MutantRow[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({
    rule,
    removes,
    edits,
    search: { in: 'schedules', most: maxSchedulesPerMutant, from: 1 },
  }));

/** Mutants that are caught by schedules in which versions and roles change and people answer approval requests. */
export const caughtByUpgradeSchedules = (rows: MutantRow[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({
    rule,
    removes,
    edits,
    search: { in: 'schedules', most: maxSchedulesPerMutant, from: firstUpgradeSeed },
  }));

/** Mutants that are caught by a named test, because the removed guard is in a layer that the model does not cover. */
export const caughtByTest = (test: NamedTest, rows: MutantRow[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({ rule, removes, edits, search: { in: 'a test', test } }));

/** The maximum number of rotation schedules per mutant. Each takes as long as dozens of ordinary schedules. */
const maxRotationSchedulesPerMutant = 600;

/** Mutants that are caught by rotation schedules. */
export const caughtByRotations = (rows: MutantRow[]): Mutant[] =>
  rows.map(([rule, removes, ...edits]) => ({
    rule,
    removes,
    edits,
    search: { in: 'rotations', most: maxRotationSchedulesPerMutant },
  }));

/** An edit that deletes the matched text, such as part of a condition. */
export const deletionEdit = (edit: Omit<Edit, 'put'>): Edit => ({ ...edit, put: '' });

/** An edit that replaces a check with the verdict `allowed`. */
export const alwaysAllowEdit = (edit: Omit<Edit, 'put'>): Edit => ({ ...edit, put: 'allowed,' });
