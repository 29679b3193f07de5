import { beforeAll, describe, expect, test } from 'vitest';
import { pickReplacementNodes } from './replacement-nodes.ts';
import { boundaryText, replaceNodeDespiteWorkerKills } from '../support/worker-kills.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { lab, memberNames, replaceNode, until, untilConverged } from '../support/harness.ts';
import { activitiesSince } from '../support/temporal-server.ts';
import type { DowntimeExcuses } from '../support/under-load.ts';
import { boundariesOf, replacementActivities, boundariesPerExtraRun } from './boundaries.ts';
import {
  scenarioTimeoutSeconds,
  expectSurvivesKillsAt,
  expectSurvivesKillAtEachBoundary,
  untilSettled,
} from './expect-survives.ts';

const healthyRuns = boundariesPerExtraRun(boundariesOf.healthy).map((run) => ({
  run,
  at: run.map(boundaryText).join(', '),
}));
const deadRuns = boundariesPerExtraRun(boundariesOf.dead).map((run) => ({ run, at: run.map(boundaryText).join(', ') }));

beforeAll(ensureCluster);

test('the list in boundaries.ts matches the activities that a replacement calls', async () => {
  const begun = Date.now();
  const { outgoing, incoming } = await pickReplacementNodes();
  await replaceNode(outgoing, incoming);
  await untilConverged(300);
  const called = await activitiesSince(begun);
  expect(called.filter((name) => !replacementActivities.includes(name))).toEqual([]);
  expect(replacementActivities.filter((name) => name !== 'acceptDeclaration' && !called.includes(name))).toEqual([]);
});

describe('a healthy control plane is replaced, and the Temporal worker dies', () => {
  test('at every activity boundary', async () =>
    expectSurvivesKillAtEachBoundary(
      'replacing a healthy control plane',
      boundariesOf.healthy,
      await healthyNodeScenario(),
    ));
  test.each(healthyRuns)('$at', async ({ run }) => expectSurvivesKillsAt(run, await healthyNodeScenario()));
});

describe('a dead control plane is replaced and comes back later, and the Temporal worker dies', () => {
  test('at every activity boundary', async () =>
    expectSurvivesKillAtEachBoundary('replacing a dead control plane', boundariesOf.dead, await deadNodeScenario()));
  test.each(deadRuns)('$at', async ({ run }) => expectSurvivesKillsAt(run, await deadNodeScenario()));
});

/** Returns the scenario to run. Chooses the nodes now, before the test arranges for the Temporal worker to die. */
async function healthyNodeScenario() {
  const { outgoing, remaining, incoming } = await pickReplacementNodes();
  return async () => {
    await replaceNodeDespiteWorkerKills(outgoing, incoming);
    await untilSettled([...remaining, incoming], [outgoing]);
  };
}

async function deadNodeScenario() {
  const { outgoing, remaining, incoming } = await pickReplacementNodes();
  return async (downtime: DowntimeExcuses) => {
    downtime.excuse(outgoing);
    await lab.node(outgoing).powerOff();
    await replaceNodeDespiteWorkerKills(outgoing, incoming);
    const members = [...remaining, incoming].sort().join();
    const waitOptions = { seconds: scenarioTimeoutSeconds, everyMilliseconds: 2000 };
    await until('the new members', async () => (await memberNames()).join() === members || undefined, waitOptions);
    await lab.node(outgoing).powerOn();
    await untilSettled([...remaining, incoming], [outgoing]);
  };
}
