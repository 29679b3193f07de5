import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import type { DestroyCluster, DestructionProgress } from '../../workflows/contracts.ts';
import { clusterWorkflowId, destroyWorkflowId, watchWorkflowId } from '../../workflows/contracts.ts';
import { gate, withTestCluster, until, type TestCluster } from './test-cluster.ts';
import { scriptActivities, type ScriptedActivities, type Script } from './script.ts';

const order = { workers: ['w-1', 'w-2'], controlPlanes: ['cp-1'] };

interface Concluded {
  done: string[];
  left: { node: string; because: string }[];
}

/** Scripted activities for destroying a cluster. `step` is called for each activity that acts on a node. */
function act({ step, others }: Pick<Script, 'step' | 'others'> = {}): ScriptedActivities & { concluded: Concluded[] } {
  const concluded: Concluded[] = [];
  const performance = scriptActivities({
    ...(step && { step }),
    others: {
      beginDestruction: async () => ({ epoch: 7, revision: 3, data: 'trash' as const, ...order }),
      concludeDestruction: async ({ done, left }) => void concluded.push({ done: done.toSorted(), left }),
      ...others,
    },
  });
  return { ...performance, concluded };
}

async function destroy({ client, cluster, taskQueue }: TestCluster) {
  return client.workflow.start<(input: DestroyCluster) => Promise<DestructionProgress>>('destroyCluster', {
    workflowId: destroyWorkflowId(cluster),
    taskQueue,
    args: [{ cluster, by: 'alice', data: 'trash' }],
  });
}

const stateOf = async ({ client }: TestCluster, id: string) =>
  (await client.workflow.getHandle(id).describe()).status.name;

describe('destroying a cluster', () => {
  test('cancels the cluster workflow and the watch, and cleans the workers before the control planes', async () => {
    const performance = act();
    await withTestCluster('given-up', performance, async (stage) => {
      await stage.done(await stage.request());
      const result = await (await destroy(stage)).result();
      expect(result).toMatchObject({ stage: 'done', waiting: [], left: [] });
      for (const id of [clusterWorkflowId(stage.cluster), watchWorkflowId(stage.cluster)])
        await until(`${id} has ended`, async () => ((await stateOf(stage, id)) === 'CANCELLED' ? true : undefined));
      const onControlPlane = performance.calls.findIndex((call) => call.endsWith(' cp-1'));
      const onWorkers = performance.calls.findLastIndex((call) => call.includes(' w-'));
      expect(onControlPlane).toBeGreaterThan(onWorkers);
      expect(performance.calls.filter((call) => call.endsWith(' cp-1')).slice(-6)).toEqual(
        ['stopCondemnedMember', 'giveUpData', 'removeFiles', 'removeFileContainer', 'confirmClean', 'forgetNode'].map(
          (name) => `${name} cp-1`,
        ),
      );
      expect(performance.concluded).toEqual([{ done: ['clean cp-1', 'clean w-1', 'clean w-2'], left: [] }]);
    });
  });

  test('an unreachable node is reported and does not hold up the other nodes', async () => {
    const performance = act({
      step: async ({ node }) => {
        if (node !== 'w-1') return;
        throw new CkeError({ code: 'NodeUnreachable', message: 'w-1: no answer', node, remedy: 'never' });
      },
    });
    await withTestCluster('one-is-away', performance, async (stage) => {
      const result = await (await destroy(stage)).result();
      expect(result).toMatchObject({ cleaned: ['w-2', 'cp-1'], left: [{ node: 'w-1', because: 'w-1: no answer' }] });
      expect(performance.concluded).toEqual([{ done: ['clean cp-1', 'clean w-2'], left: result.left }]);
    });
  });

  test('a reconcile request during the destruction starts a cluster workflow, which then ends by itself', async () => {
    const done = gate();
    const observeAndDecide = async () => {
      throw new CkeError({ code: 'ClusterDestroyed', message: 'it is being destroyed', remedy: 'never' });
    };
    const performance = act({ step: async () => done.opened, others: { observeAndDecide } });
    await withTestCluster('asked-meanwhile', performance, async (stage) => {
      const handle = await destroy(stage);
      await until('it is under way', async () => performance.calls[0]);
      await stage.request();
      await until('the cluster workflow has ended', async () =>
        (await stateOf(stage, clusterWorkflowId(stage.cluster))) === 'RUNNING' ? undefined : true,
      );
      done.open();
      expect(await handle.result()).toMatchObject({ stage: 'done' });
      await until('no watch runs', async () =>
        (await stateOf(stage, watchWorkflowId(stage.cluster))) === 'RUNNING' ? undefined : true,
      );
    });
  });
});
