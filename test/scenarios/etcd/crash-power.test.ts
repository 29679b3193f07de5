import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from './replacement-nodes.ts';
import { replaceNodeDespiteWorkerKills } from '../support/worker-kills.ts';
import { reportsNodeBlocker } from './node-blocker.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { lab, memberNames, until } from '../support/harness.ts';
import type { DowntimeExcuses } from '../support/under-load.ts';
import { boundariesOf } from './boundaries.ts';
import { scenarioTimeoutSeconds, expectSurvivesKillAtEachBoundary, untilSettled } from './expect-survives.ts';

const waitOptions = { seconds: scenarioTimeoutSeconds, everyMilliseconds: 500 };

describe('a control plane loses power while another is being replaced, and the Temporal worker is killed', () => {
  beforeAll(ensureCluster);

  test('at every activity boundary: no member is removed until the powered-off node is back, then the replacement completes', async () =>
    expectSurvivesKillAtEachBoundary(
      'power lost',
      [...boundariesOf.additions, ...boundariesOf.removals],
      await powerLossScenario(),
    ));
});

async function powerLossScenario() {
  const { outgoing, remaining, incoming } = await pickReplacementNodes();
  const [victim = ''] = remaining;
  return async (excuses: DowntimeExcuses) => {
    const replacing = replaceNodeDespiteWorkerKills(outgoing, incoming);
    replacing.catch(() => undefined);
    await until(
      'the new member',
      async () => (await memberNames()).find((name) => name.startsWith(incoming)),
      waitOptions,
    );
    excuses.excuse(victim);
    await lab.node(victim).powerOff();
    await until('status reports the powered-off node', () => reportsNodeBlocker(victim), waitOptions);
    const nodes = (await memberNames()).map((name) => name.split(' ')[0]);
    expect(nodes, 'no member is removed while the node is off').toEqual([outgoing, ...remaining, incoming].sort());
    await lab.node(victim).powerOn();
    await replacing;
    await untilSettled([...remaining, incoming], [outgoing]);
    excuses.stopExcusing(victim);
  };
}
