import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from '../e2e/replacement-nodes.ts';
import { boundaryText, replaceDespiteDeaths } from '../e2e/deaths.ts';
import { ensureCluster } from '../e2e/cluster-setup.ts';
import { lab, memberNames, replaceNode, until, untilConverged } from '../e2e/story.ts';
import { activitiesSince } from '../e2e/temporal-server.ts';
import type { DowntimeExcuses } from '../e2e/under-load.ts';
import { boundariesOf, replacementActivities, runsOf } from './boundaries.ts';
import { patienceSeconds, expectSurvivesDeaths, expectSurvivesEachDeath, untilSettled } from './surviving.ts';

const healthy = runsOf(boundariesOf.healthy).map((run) => ({ run, at: run.map(boundaryText).join(', ') }));
const dead = runsOf(boundariesOf.dead).map((run) => ({ run, at: run.map(boundaryText).join(', ') }));

beforeAll(ensureCluster);

test('the list in boundaries.ts matches the activities that a replacement calls', async () => {
  const begun = Date.now();
  const { goes, free } = await pickReplacementNodes();
  await replaceNode(goes, free);
  await untilConverged(300);
  const called = await activitiesSince(begun);
  expect(called.filter((name) => !replacementActivities.includes(name))).toEqual([]);
  expect(replacementActivities.filter((name) => name !== 'acceptDeclaration' && !called.includes(name))).toEqual([]);
});

describe('a healthy control plane is replaced, and the worker dies', () => {
  test('at every activity boundary', async () =>
    expectSurvivesEachDeath('replacing a healthy control plane', boundariesOf.healthy, await healthyOne()));
  test.each(healthy)('$at', async ({ run }) => expectSurvivesDeaths(run, await healthyOne()));
});

describe('a dead control plane is replaced and comes back later, and the worker dies', () => {
  test('at every activity boundary', async () =>
    expectSurvivesEachDeath('replacing a dead control plane', boundariesOf.dead, await deadOne()));
  test.each(dead)('$at', async ({ run }) => expectSurvivesDeaths(run, await deadOne()));
});

/** Returns the scenario to run. The nodes are chosen beforehand, while no worker is set up to die yet. */
async function healthyOne() {
  const { goes, stays, free } = await pickReplacementNodes();
  return async () => {
    await replaceDespiteDeaths(goes, free);
    await untilSettled([...stays, free], [goes]);
  };
}

async function deadOne() {
  const { goes, stays, free } = await pickReplacementNodes();
  return async (load: DowntimeExcuses) => {
    load.excuse(goes);
    await lab.node(goes).powerOff();
    await replaceDespiteDeaths(goes, free);
    const members = [...stays, free].sort().join();
    const patience = { seconds: patienceSeconds, everyMilliseconds: 2000 };
    await until('the new members', async () => (await memberNames()).join() === members || undefined, patience);
    await lab.node(goes).powerOn();
    await untilSettled([...stays, free], [goes]);
  };
}
