import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';

const filesToRunFirst = [
  // The slowest files start first, so that none of them is still running alone at the end.
  'integration/kms-rotation',
  'integration/vault-people',
  'integration/unresponsive-servers',
  'integration/vault-revoke-access',
  'workflow/packages',
  'workflow/operation',
  // This file builds the cluster that the other end-to-end tests use.
  'e2e/bootstrap',
];

const isFirst = ({ moduleId }: TestSpecification): boolean =>
  filesToRunFirst.some((name) => moduleId.endsWith(`/${name}.test.ts`));

/** Runs the files listed in `filesToRunFirst` before all other test files. */
export class Order extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return [...sorted.filter(isFirst), ...sorted.filter((file) => !isFirst(file))];
  }
}
