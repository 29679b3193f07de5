import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from '../e2e/replacement-nodes.ts';
import { replaceDespiteDeaths } from '../e2e/deaths.ts';
import { reportsNodeBlocker } from '../e2e/power-loss.ts';
import { ensureCluster } from '../e2e/cluster-setup.ts';
import { lab, memberNames, until } from '../e2e/story.ts';
import type { DowntimeExcuses } from '../e2e/under-load.ts';
import { boundariesOf } from './boundaries.ts';
import { patienceSeconds, expectSurvivesEachDeath, untilSettled } from './surviving.ts';

const patience = { seconds: patienceSeconds, everyMilliseconds: 500 };

describe('a control plane loses power while another is being replaced, and the worker dies', () => {
  beforeAll(ensureCluster);

  test('at every activity boundary: no member is removed until that node is back, then the replacement completes', async () =>
    expectSurvivesEachDeath('power lost', [...boundariesOf.additions, ...boundariesOf.removals], await powerLost()));
});

async function powerLost() {
  const { goes, stays, free } = await pickReplacementNodes();
  const [off = ''] = stays;
  return async (load: DowntimeExcuses) => {
    const replacing = replaceDespiteDeaths(goes, free);
    replacing.catch(() => undefined);
    await until('the new member', async () => (await memberNames()).find((name) => name.startsWith(free)), patience);
    load.excuse(off);
    await lab.node(off).powerOff();
    await until('status reports the powered-off node', () => reportsNodeBlocker(off), patience);
    const nodes = (await memberNames()).map((name) => name.split(' ')[0]);
    expect(nodes, 'no member is removed while the node is off').toEqual([goes, ...stays, free].sort());
    await lab.node(off).powerOn();
    await replacing;
    await untilSettled([...stays, free], [goes]);
    load.readmit(off);
  };
}
