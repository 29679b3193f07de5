import { describe, expect, test } from 'vitest';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { DrainNode } from '../../cluster/nodes/node-steps.ts';
import { complaintOf } from '../../client/cli/failure.ts';
import { approve, clusterWorkflowId, operationWorkflowId, reject } from '../../workflows/contracts.ts';
import { recordHistory } from './record.ts';
import { nodeAttributesStep, nothingToDo, scriptActivities, decisionWithSteps } from './script.ts';
import { withTestCluster, until, type TestCluster } from './test-cluster.ts';

const pendingApproval: PendingApproval = {
  kind: 'remove-node',
  target: 'w-9',
  from: 'worker',
  to: 'gone',
  revision: 1,
  fingerprint: '3f9c2a71d04be85c6a10',
  risk: 'worker-removal',
  because: 'it has left the declaration',
  nodes: ['w-9'],
  requestedBy: 'test',
  expiresAt: '2999-01-01T00:00:00.000Z',
};
const awaitingApproval = { plan: { ...nothingToDo, phase: 'waiting' as const, pending: [pendingApproval] } };
const removal: DrainNode = {
  kind: 'drain-node',
  before: 'departure',
  targets: [{ node: 'w-9', because: pendingApproval.because }],
  disruption: 'drain',
  risk: 'worker-removal',
  approvals: [pendingApproval.fingerprint],
};

const entityHandle = ({ client, cluster }: TestCluster) => client.workflow.getHandle(clusterWorkflowId(cluster));
const answerWith = (testCluster: TestCluster, update: typeof approve, fingerprint = pendingApproval.fingerprint) =>
  entityHandle(testCluster).executeUpdate(update, { args: [{ fingerprint, by: 'alice@bastion' }] });
const errorTextOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) => `${complaintOf(error).code}: ${complaintOf(error).message}`,
  );

describe('a step that waits for approval', () => {
  test('ends the operation as waiting: the lock is released, and the report lists the pending approval', async () => {
    const scripted = scriptActivities({ look: () => awaitingApproval });
    await withTestCluster('asks', scripted, async (testCluster) => {
      const startedAt = Date.now();
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'waiting', pending: [pendingApproval] });
      expect(Date.now() - startedAt).toBeLessThan(15_000);
      expect(scripted.looks[0]).toMatchObject({ requestedBy: 'test' });
      const operation = await testCluster.client.workflow
        .getHandle(operationWorkflowId(testCluster.cluster))
        .describe();
      expect(operation.status.name).toBe('COMPLETED');
      await recordHistory({
        type: 'reconcile',
        name: 'needs-approval',
        workflowId: operationWorkflowId(testCluster.cluster),
      });
    });
  });

  test('does not hold up steps that need no approval', async () => {
    const scripted = scriptActivities({
      look: (lookNumber) => ({
        plan: { ...awaitingApproval.plan, steps: lookNumber === 1 ? [nodeAttributesStep(['cp-1'])] : [] },
      }),
    });
    await withTestCluster('goes-on', scripted, async (testCluster) => {
      const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
      expect(lastReport).toMatchObject({ outcome: 'waiting', pending: [pendingApproval] });
      expect(scripted.calls).toEqual(['updateNodeAttributes cp-1']);
    });
  });

  test('runs as soon as a person approves it, and the approval is recorded first', async () => {
    const answers: object[] = [];
    const scripted = scriptActivities({
      look: () =>
        answers.length === 0 ? awaitingApproval : scripted.calls.length === 0 ? decisionWithSteps(removal) : {},
      overrides: {
        answerApproval: async (input) => {
          answers.push(input);
          return pendingApproval;
        },
      },
    });
    await withTestCluster('approved', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      expect(await answerWith(testCluster, approve)).toEqual(pendingApproval);
      const status = await until('it is done', async () => {
        const current = await testCluster.status();
        return current.lastReport?.outcome === 'converged' && scripted.calls.length > 0 ? current : undefined;
      });
      expect(answers).toEqual([
        { cluster: 'approved', fingerprint: pendingApproval.fingerprint, answer: 'approved', by: 'alice@bastion' },
      ]);
      expect(scripted.calls).toEqual(['evictPods w-9']);
      expect(status.lastReport?.pending).toBeUndefined();
      await recordHistory({
        type: 'clusterWorkflow',
        name: 'approved',
        workflowId: clusterWorkflowId(testCluster.cluster),
      });
    });
  });

  test('can be rejected, and the rejection is recorded with its reason', async () => {
    const answers: object[] = [];
    const scripted = scriptActivities({
      look: () => awaitingApproval,
      overrides: { answerApproval: async (input) => (answers.push(input), pendingApproval) },
    });
    await withTestCluster('rejected', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      const args = [{ fingerprint: pendingApproval.fingerprint, by: 'bob', reason: 'not on Friday' }] as const;
      await entityHandle(testCluster).executeUpdate(reject, { args: [...args] });
      expect(answers).toMatchObject([{ answer: 'rejected', by: 'bob', reason: 'not on Friday' }]);
    });
  });
});

describe('an invalid answer to an approval request is refused, and the error names the failed check', () => {
  test('a wrong fingerprint, an expired request, or a request that somebody else has answered', async () => {
    let expiresAt = pendingApproval.expiresAt;
    const alreadyAnswered = () =>
      new CkeError({
        code: 'ApprovalRefused',
        message: `${pendingApproval.fingerprint} can't be approved: bob has approved it already, at 10:00`,
        remedy: 'never',
      });
    const scripted = scriptActivities({
      look: () => ({
        plan: { ...awaitingApproval.plan, pending: [{ ...pendingApproval, expiresAt: expiresAt ?? '' }] },
      }),
      overrides: {
        answerApproval: async () => {
          throw alreadyAnswered();
        },
      },
    });
    await withTestCluster('refused', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      expect(await errorTextOf(answerWith(testCluster, approve, '00000000000000000000'))).toBe(
        'ApprovalRefused: refused: 00000000000000000000 matches no pending approval',
      );
      expect(await errorTextOf(answerWith(testCluster, approve, ''))).toContain(
        'needs a fingerprint and the person’s name',
      );
      expect(await errorTextOf(answerWith(testCluster, approve))).toBe(`ApprovalRefused: ${alreadyAnswered().message}`);
      expiresAt = '2020-01-01T00:00:00.000Z';
      await testCluster.waitForTicket(await testCluster.request());
      expect(await errorTextOf(answerWith(testCluster, approve))).toContain('expired at 2020-01-01T00:00:00.000Z');
    });
  });
});

describe('an approval that was used', () => {
  test('is marked as spent in the next round, so that it cannot be used twice', async () => {
    const remove = { ...removal, kind: 'remove-node' as const, disruption: 'none' as const };
    const scripted = scriptActivities({ look: (lookNumber) => (lookNumber === 1 ? decisionWithSteps(remove) : {}) });
    await withTestCluster('spent', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      expect(scripted.looks.map(({ spent }) => spent)).toEqual([[], [pendingApproval.fingerprint]]);
    });
  });

  test('stays valid if its step failed', async () => {
    const remove = { ...removal, kind: 'remove-node' as const, disruption: 'none' as const };
    const scripted = scriptActivities({
      look: (lookNumber) => (lookNumber === 1 ? decisionWithSteps(remove) : {}),
      step: async () => {
        throw new CkeError({ code: 'NodeUnreachable', message: 'w-9 does not answer', remedy: 'never' });
      },
    });
    await withTestCluster('kept', scripted, async (testCluster) => {
      await testCluster.waitForTicket(await testCluster.request());
      expect(scripted.looks[1]?.spent).toEqual([]);
    });
  });
});

test('a paused operation reports the step that it would have run next', async () => {
  const paused = { by: 'alice', because: 'a move' };
  const scripted = scriptActivities({
    look: () => ({ ...decisionWithSteps(nodeAttributesStep(['cp-1'])), paused }),
  });
  await withTestCluster('paused-next', scripted, async (testCluster) => {
    const { lastReport } = await testCluster.waitForTicket(await testCluster.request());
    expect(lastReport?.nextStep).toBe('update attributes of cp-1: a label is missing');
  });
});
