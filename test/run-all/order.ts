import { BaseSequencer } from 'vitest/node';
import type { TestSpecification } from 'vitest/node';
import { fileOf, suites } from '../scenarios/suites.ts';

/** These start first, so that none of them is still running alone at the end. */
const slowestFiles = [
  'integration/vault-people',
  'integration/whole-fleet',
  'integration/kms-rotation',
  'integration/unresponsive-servers',
  'integration/vault-revoke-access',
  'workflow/operation',
  'workflow/rotation',
  'workflow/packages',
].map((name) => `test/${name}.test.ts`);

const order = [...slowestFiles, ...Object.values(suites).flatMap(({ scenarios }) => scenarios.map(fileOf))];

function placeOf({ moduleId }: TestSpecification): number {
  const place = order.findIndex((file) => moduleId.endsWith(`/${file}`));
  return place === -1 ? order.length : place;
}

/** Runs the slowest files before all others, and scenarios in the order of their suite. */
export class Order extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).toSorted((a, b) => placeOf(a) - placeOf(b));
  }
}
