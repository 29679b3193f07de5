import { additions } from './additions.ts';
import { apiServerMutants } from './api-servers.ts';
import { approvalMutants } from './approvals.ts';
import { directories } from './directories.ts';
import { etcdMembers } from './etcd-members.ts';
import type { Mutant } from './mutant.ts';
import { oneWriter } from './one-writer.ts';
import { rotationMutants } from './rotations.ts';
import { removals } from './removals.ts';
import { membershipMutantsCaughtByTests } from './members-caught-by-tests.ts';
import { dataMutantsCaughtByTests } from './data-caught-by-tests.ts';
import { concurrencyGuardMutants } from './concurrency-caught-by-tests.ts';
import { versionMutants } from './versions.ts';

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
  ...apiServerMutants,
  ...membershipMutantsCaughtByTests,
  ...dataMutantsCaughtByTests,
  ...concurrencyGuardMutants,
  ...versionMutants,
  ...approvalMutants,
  ...rotationMutants,
];
