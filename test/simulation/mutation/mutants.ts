import { additions } from './additions.ts';
import { apiServerGuards } from './api-servers.ts';
import { approvalGuards } from './approvals.ts';
import { directories } from './directories.ts';
import { etcdMembers } from './etcd-members.ts';
import type { Mutant } from './mutant.ts';
import { oneWriter } from './one-writer.ts';
import { rotationGuards } from './rotations.ts';
import { removals } from './removals.ts';
import { membershipMutantsCaughtByTests } from './members-seen-by-tests.ts';
import { dataSeenByTests } from './data-seen-by-tests.ts';
import { concurrencyGuardMutants } from './operator-seen-by-tests.ts';
import { versionGuards } from './versions.ts';

/**
 * At least one mutant per guard. The guards enforce the rules on etcd members (I-…), on their data (W-…), on having a single writer per
 * cluster (E-…), and others.
 */
export const mutants: readonly Mutant[] = [
  ...additions,
  ...removals,
  ...directories,
  ...oneWriter,
  ...etcdMembers,
  ...apiServerGuards,
  ...membershipMutantsCaughtByTests,
  ...dataSeenByTests,
  ...concurrencyGuardMutants,
  ...versionGuards,
  ...approvalGuards,
  ...rotationGuards,
];
