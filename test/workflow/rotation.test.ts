import { describe, expect, test } from 'vitest';
import { WorkflowUpdateFailedError } from '@temporalio/client';
import {
  trustAfterStage,
  rolledBackRotation,
  type AuthorityTrust,
  type Rotatable,
  type Rotation,
} from '../../cluster/certificates/trust.ts';
import type { RotationActivities, RotationCheckResult } from '../../activities/contracts/campaigns.ts';
import { CkeError } from '../../cluster/errors.ts';
import { directRotation, rotationProgress, rotationWorkflowId } from '../../workflows/contracts.ts';
import type { RotationProgress } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { scriptActivities } from './script.ts';
import { withTestCluster, until, type TestCluster } from './test-cluster.ts';

const at = '2026-01-01T00:00:00Z';
const peerCa = 'etcd-peer';

/** Fakes the stored record and the cluster for one rotation. `missing` returns the reasons why a stage is not yet complete. */
function fakeRotation(missing: (stage: string, look: number) => string[]) {
  const stages: string[] = [];
  /** The stages in which `settleHolders` ran. That activity updates the CA's copies that reconcile does not manage, such as Vault's. */
  const settledStages: string[] = [];
  let trust: AuthorityTrust | undefined;
  let looks = 0;
  const activeRotation = (): Rotation | undefined =>
    trust === undefined || trust.stage === 'settled' ? undefined : trust;
  const activities: RotationActivities = {
    beginRotation: async ({ to, by, without }) => {
      const active = activeRotation();
      if (active) return active;
      const base = { stage: 'trust-both' as const, from: 'root-1', to, by, startedAt: at, since: at };
      const started: Rotation = { ...base, direction: 'forward', without, pods: 'ask' };
      trust = started;
      stages.push(started.stage);
      return started;
    },
    directRotation: async ({ turn }) => {
      const active = activeRotation();
      const next = active && turn ? rolledBackRotation(active, at) : active;
      if (next === undefined)
        throw new CkeError({ code: 'RotationRefused', message: 'it can’t be rolled back any more', remedy: 'never' });
      trust = next;
      return next;
    },
    lookAtRotation: async (): Promise<RotationCheckResult> => {
      const rotation = activeRotation();
      if (rotation === undefined) return { state: 'over', missing: [], more: 0 };
      const reasons = missing(rotation.stage, (looks += 1));
      return { state: reasons.length === 0 ? 'complete' : 'going on', rotation, missing: reasons, more: 0 };
    },
    advanceRotation: async ({ stage }) => {
      const rotation = activeRotation();
      if (rotation?.stage !== stage) return;
      trust = trustAfterStage(peerCa, rotation, at);
      stages.push(trust.stage);
    },
    settleHolders: async () => void settledStages.push(activeRotation()?.stage ?? ''),
  };
  return { scripted: scriptActivities({ overrides: activities }), stages, settledStages };
}

async function startRotation({ client, cluster, taskQueue }: TestCluster, of: Rotatable = peerCa) {
  const instructions = { by: 'alice@bastion', without: [] };
  return client.workflow.start<(input: object) => Promise<RotationProgress>>('rotateAuthority', {
    workflowId: rotationWorkflowId(cluster, of),
    taskQueue,
    args: [{ cluster, of, wish: instructions }],
  });
}

describe('the rotation of a CA', () => {
  test('enters each stage only when the previous stage is complete', async () => {
    const { scripted, stages } = fakeRotation((stage, look) => (stage === 'trust-both' && look === 1 ? ['cp-2'] : []));
    await withTestCluster('rotation-stages', scripted, async (testCluster) => {
      const handle = await startRotation(testCluster);
      await until('it waits', async () => (await handle.query(rotationProgress)).missing.includes('cp-2') || undefined);
      expect(stages).toEqual(['trust-both']);
      expect(await handle.result()).toMatchObject({ stage: 'done', from: 'root-1', direction: 'forward' });
      expect(stages).toEqual(['trust-both', 'reissue', 'drop-old', 'settled']);
      await recordHistory({
        type: 'rotateAuthority',
        name: 'stages',
        workflowId: rotationWorkflowId(testCluster.cluster, peerCa),
      });
    });
  });

  test('begins only after another person has approved it, if the declaration requires approval', async () => {
    let missing: string | undefined = 'the approval of another person';
    const approvalChecks: object[] = [];
    const { scripted, stages } = fakeRotation(() => []);
    const missingForRotation = async (input: object) => (approvalChecks.push(input), missing);
    await withTestCluster(
      'rotation-asks',
      { ...scripted, activities: { ...scripted.activities, missingForRotation } },
      async (testCluster) => {
        const handle = await startRotation(testCluster);
        await until(
          'it waits',
          async () => (await handle.query(rotationProgress)).missing[0]?.includes('another') || undefined,
        );
        expect(stages).toEqual([]);
        expect(approvalChecks[0]).toMatchObject({
          of: peerCa,
          by: 'alice@bastion',
          to: expect.stringMatching(/^root-/u),
        });
        missing = undefined;
        expect(await handle.result()).toMatchObject({ stage: 'done' });
        expect(stages[0]).toBe('trust-both');
      },
    );
  });

  test('reports that Vault was sealed midway, and waits until it is unsealed', async () => {
    let sealed = true;
    const { scripted, stages } = fakeRotation((stage) => {
      if (stage === 'reissue' && sealed)
        throw new CkeError({ code: 'VaultSealed', message: 'Vault is sealed', remedy: 'retry' });
      return [];
    });
    await withTestCluster('rotation-sealed', scripted, async (testCluster) => {
      const handle = await startRotation(testCluster);
      const reportsSealed = async () =>
        (await handle.query(rotationProgress)).missing.includes('Vault is sealed') || undefined;
      await until('it says that Vault is sealed', reportsSealed);
      expect(stages).toEqual(['trust-both', 'reissue']);
      sealed = false;
      await handle.result();
      expect(stages.at(-1)).toBe('settled');
    });
  });

  test('runs settleHolders only once a stage is complete; for the KMS plugins’ CA, it also runs during the stage', async () => {
    for (const [of, name] of [
      ['vault-kms', 'plugins'],
      ['etcd-peer', 'peers'],
    ] as const) {
      let blockedStage = 'trust-both';
      const { scripted, settledStages } = fakeRotation((stage) =>
        stage === blockedStage ? ['Vault does not trust the new CA yet'] : [],
      );
      await withTestCluster(`rotation-${name}`, scripted, async (testCluster) => {
        const handle = await startRotation(testCluster, of);
        const isWaiting = async () => (await handle.query(rotationProgress)).missing.length > 0 || undefined;
        await until('it waits', isWaiting);
        if (of === 'vault-kms')
          await until('Vault’s copy is updated', async () => settledStages.includes('trust-both') || undefined);
        expect([...new Set(settledStages)]).toEqual(of === 'vault-kms' ? ['trust-both'] : []);
        blockedStage = '';
        await handle.result();
        expect([...new Set(settledStages)]).toEqual(['trust-both', 'reissue', 'drop-old']);
        const workflowId = rotationWorkflowId(testCluster.cluster, of);
        if (of === 'vault-kms') await recordHistory({ type: 'rotateAuthority', name: 'plugins', workflowId });
      });
    }
  });

  test('ends with the original CA when it is rolled back', async () => {
    let blockedStage = 'reissue';
    const { scripted, stages } = fakeRotation((stage) => (stage === blockedStage ? ['worker-1'] : []));
    await withTestCluster('rotation-back', scripted, async (testCluster) => {
      const handle = await startRotation(testCluster);
      await until('it waits', async () => (await handle.query(rotationProgress)).missing.length > 0 || undefined);
      const rollback = { by: 'bob@bastion', without: [], turn: 'back' as const };
      expect(await handle.executeUpdate(directRotation, { args: [rollback] })).toMatchObject({
        to: 'root-1',
        stage: 'reissue',
      });
      blockedStage = 'drop-old';
      await until('drop-old', async () => stages.includes('drop-old') || undefined);
      blockedStage = '';
      expect(await handle.result()).toMatchObject({ stage: 'done', to: 'root-1', direction: 'back' });
      await recordHistory({
        type: 'rotateAuthority',
        name: 'turned-back',
        workflowId: rotationWorkflowId(testCluster.cluster, peerCa),
      });
    });
  });

  test('refuses a rollback that comes too late, and continues', async () => {
    let blockedStage = 'drop-old';
    const { scripted } = fakeRotation((stage) => (stage === blockedStage ? ['worker-1'] : []));
    await withTestCluster('rotation-late', scripted, async (testCluster) => {
      const handle = await startRotation(testCluster);
      await until('drop-old', async () => (await handle.query(rotationProgress)).stage === 'drop-old' || undefined);
      const rollback = { by: 'bob@bastion', without: [], turn: 'back' as const };
      const refusal = await handle.executeUpdate(directRotation, { args: [rollback] }).catch((error: unknown) => error);
      expect(refusal).toBeInstanceOf(WorkflowUpdateFailedError);
      blockedStage = '';
      expect(await handle.result()).toMatchObject({ stage: 'done', direction: 'forward' });
    });
  });
});
