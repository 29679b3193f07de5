import { beforeAll, describe, expect, test } from 'vitest';
import { dataDirectory, loseData } from './etcd-data-loss.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import {
  cke,
  cluster,
  printMeasurement,
  memberNames,
  reconcile,
  formatSeconds,
  status,
  until,
  untilConverged,
} from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';
import { expectLabAsDeclared } from '../support/intact.ts';

const victim = 'cp-3';

describe('the data directory of an etcd member is emptied and never put back', () => {
  beforeAll(ensureCluster);

  test('the node rejoins as a new member once an operator has approved the data loss, while clients write', () =>
    underLoad('an emptied data directory whose loss is approved', async (load) => {
      load.excuse(victim);
      const [members, lostDirectory] = [await memberNames(), await loseData(victim)];
      const fingerprint = await until('a request to approve the data loss', dataLossFingerprint, {
        seconds: 120,
        everyMilliseconds: 1000,
      });
      expect(await dataDirectory(victim), 'the data directory is kept until the approval').toBe(lostDirectory);
      const approvedAt = performance.now();
      expect(await cke('approve', fingerprint, '--cluster', cluster)).toMatchObject({ code: 0 });
      await until(
        `the same members as before, with a new data directory on ${victim}`,
        async () =>
          ((await memberNames()).join() === members.join() && (await dataDirectory(victim)) !== lostDirectory) ||
          undefined,
        { seconds: 300, everyMilliseconds: 2000 },
      );
      printMeasurement(
        'from the approval until the node is a voter again',
        formatSeconds(performance.now() - approvedAt),
      );
      await untilConverged(180);
      expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [], blockers: [] });
      await expectLabAsDeclared();
    }));
});

async function dataLossFingerprint(): Promise<string | undefined> {
  const { pending = [] } = (await status()).status?.lastReport ?? {};
  return pending.find(({ risk, target }) => risk === 'data-loss' && target === victim)?.fingerprint;
}
