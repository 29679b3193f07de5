import { WorkflowUpdateFailedError } from '@temporalio/client';
import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import type { PlannedChange } from '../../cluster/apply/saved-plan.ts';
import { nodeAttributesStep, scriptActivities, decisionWithSteps } from './script.ts';
import { gate, withTestCluster, until } from './test-cluster.ts';

const savedPlanFor = (cluster: string): PlannedChange => ({
  version: 1,
  cluster,
  madeAt: '2026-01-01T00:00:00.000Z',
  revision: 2,
  declaration: `name: ${cluster}\n`,
  identity: { text: 'aa', steps: [], observed: {} },
  by: 'alice',
});

describe('a saved plan', () => {
  test('is used only in the first round of the next operation; a second plan is refused while the first is queued', async () => {
    const stepGate = gate();
    const scripted = scriptActivities({
      look: (look) => (look === 1 || look === 3 ? decisionWithSteps(nodeAttributesStep(['cp-1'])) : {}),
      step: async () => stepGate.opened,
    });
    await withTestCluster('saved-plan', scripted, async (testCluster) => {
      await testCluster.request();
      await until('an operation runs', async () => scripted.calls[0]);
      const plan = savedPlanFor(testCluster.cluster);
      const ticket = await testCluster.request('alice applied plan.json', { planned: plan });
      const refused: unknown = await testCluster.request('again', { planned: plan }).catch((error: unknown) => error);
      expect(refused).toBeInstanceOf(WorkflowUpdateFailedError);
      stepGate.open();
      await testCluster.waitForTicket(ticket);
      expect(scripted.looks.map((look) => look.planned?.by)).toEqual([undefined, undefined, 'alice', undefined]);
    });
  });

  test('fails its operation if it has become stale; the next operation runs without the plan', async () => {
    const stalePlanError = () => new CkeError({ code: 'StalePlan', message: 'cp-1 is not as it was', remedy: 'never' });
    const scripted = scriptActivities({
      look: (_look, round) => {
        if (round.planned) throw stalePlanError();
        return {};
      },
    });
    await withTestCluster('stale-plan', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(
        await testCluster.request('alice', { planned: savedPlanFor(testCluster.cluster) }),
      );
      expect(lastReport).toMatchObject({ outcome: 'failed', done: [], failed: [{ code: 'StalePlan' }] });
      expect((await testCluster.waitForTicket(await testCluster.request('bob'))).lastReport?.outcome).toBe('converged');
    });
  });
});
