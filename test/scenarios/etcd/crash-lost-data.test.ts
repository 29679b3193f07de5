import { beforeAll, describe, expect, test } from 'vitest';
import { writeDeclaration } from '../support/declaration.ts';
import { dataDirectory, loseData } from './etcd-data-loss.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { apply, until } from '../support/harness.ts';
import { boundariesOf } from './boundaries.ts';
import { scenarioTimeoutSeconds, expectSurvivesKillAtEachBoundary, untilSettled } from './expect-survives.ts';

const victim = 'cp-3';
const members = ['cp-1', 'cp-2', victim];

describe('a member that lost its data is recreated when no approval is required', () => {
  beforeAll(async () => {
    await ensureCluster();
    await apply(writeDeclaration((document) => document.setIn(['approvals', 'required_for'], [])));
  });

  test('even if the Temporal worker dies at every activity boundary', () =>
    expectSurvivesKillAtEachBoundary('an emptied directory', boundariesOf.recreated, async (load) => {
      load.excuse(victim);
      const lostDirectory = await loseData(victim);
      await until(
        'the recreated member has a new data directory',
        async () => (await dataDirectory(victim)) !== lostDirectory || undefined,
        {
          seconds: scenarioTimeoutSeconds,
          everyMilliseconds: 2000,
        },
      );
      await untilSettled(members, []);
      expect(await dataDirectory(victim)).not.toBe(lostDirectory);
    }));
});
