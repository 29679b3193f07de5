import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import type { DestroyCluster, DestructionProgress } from '../../workflows/contracts.ts';
import { clusterWorkflowId, destroyWorkflowId, watchWorkflowId } from '../../workflows/contracts.ts';
import { gate, withTestCluster, until, type TestCluster } from './test-cluster.ts';
import { scriptActivities, type ScriptedActivities, type Script } from './script.ts';

const nodesByRole = { workers: ['w-1', 'w-2'], controlPlanes: ['cp-1'] };

interface DestructionResult {
  done: string[];
  left: { node: string; because: string }[];
}

/** Scripted activities for destroying a cluster. `step` is called for each activity that acts on a node. */
function scriptDestruction({ step, overrides }: Pick<Script, 'step' | 'overrides'> = {}): ScriptedActivities & {
  concluded: DestructionResult[];
} {
  const concluded: DestructionResult[] = [];
  const scripted = scriptActivities({
    ...(step && { step }),
    overrides: {
      beginDestruction: async () => ({ epoch: 7, revision: 3, data: 'trash' as const, ...nodesByRole }),
      concludeDestruction: async ({ done, left }) => void concluded.push({ done: done.toSorted(), left }),
      ...overrides,
    },
  });
  return { ...scripted, concluded };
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
  test('cancels the cluster workflow and the watch, and cleans the worker nodes before the control planes', async () => {
    const scripted = scriptDestruction();
    await withTestCluster('given-up', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      const result = await (await destroy(testCluster)).result();
      expect(result).toMatchObject({ stage: 'done', waiting: [], left: [] });
      for (const id of [clusterWorkflowId(testCluster.cluster), watchWorkflowId(testCluster.cluster)])
        await until(`${id} has ended`, async () =>
          (await stateOf(testCluster, id)) === 'CANCELLED' ? true : undefined,
        );
      const firstControlPlaneCall = scripted.calls.findIndex((call) => call.endsWith(' cp-1'));
      const lastWorkerNodeCall = scripted.calls.findLastIndex((call) => call.includes(' w-'));
      expect(firstControlPlaneCall).toBeGreaterThan(lastWorkerNodeCall);
      expect(scripted.calls.filter((call) => call.endsWith(' cp-1')).slice(-6)).toEqual(
        ['stopCondemnedMember', 'giveUpData', 'removeFiles', 'removeFileContainer', 'confirmClean', 'forgetNode'].map(
          (name) => `${name} cp-1`,
        ),
      );
      expect(scripted.concluded).toEqual([{ done: ['clean cp-1', 'clean w-1', 'clean w-2'], left: [] }]);
    });
  });

  test('an unreachable node is reported and does not hold up the other nodes', async () => {
    const scripted = scriptDestruction({
      step: async ({ node }) => {
        if (node !== 'w-1') return;
        throw new CkeError({ code: 'NodeUnreachable', message: 'w-1: no answer', node, remedy: 'never' });
      },
    });
    await withTestCluster('one-is-away', scripted, async (testCluster) => {
      const result = await (await destroy(testCluster)).result();
      expect(result).toMatchObject({ cleaned: ['w-2', 'cp-1'], left: [{ node: 'w-1', because: 'w-1: no answer' }] });
      expect(scripted.concluded).toEqual([{ done: ['clean cp-1', 'clean w-2'], left: result.left }]);
    });
  });

  test('a reconcile request during the destruction starts a cluster workflow, which then ends by itself', async () => {
    const stepGate = gate();
    const observeAndDecide = async () => {
      throw new CkeError({ code: 'ClusterDestroyed', message: 'it is being destroyed', remedy: 'never' });
    };
    const scripted = scriptDestruction({ step: async () => stepGate.opened, overrides: { observeAndDecide } });
    await withTestCluster('asked-meanwhile', scripted, async (testCluster) => {
      const handle = await destroy(testCluster);
      await until('it is under way', async () => scripted.calls[0]);
      await testCluster.request();
      await until('the cluster workflow has ended', async () =>
        (await stateOf(testCluster, clusterWorkflowId(testCluster.cluster))) === 'RUNNING' ? undefined : true,
      );
      stepGate.open();
      expect(await handle.result()).toMatchObject({ stage: 'done' });
      await until('no watch runs', async () =>
        (await stateOf(testCluster, watchWorkflowId(testCluster.cluster))) === 'RUNNING' ? undefined : true,
      );
    });
  });
});
