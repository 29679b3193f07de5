import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { signatureOf } from '../../../activities/notifications/post.ts';
import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import type { HistoryEntry } from '../../../activities/store/history.ts';
import { allContainers } from '../support/containers.ts';
import { declaredNames, nodeEntry, writeDeclaration } from '../support/declaration.ts';
import { kubernetesNodes, ensureCluster } from '../support/cluster-setup.ts';
import { apply, cke, cluster, history, lab, lastReport, reconcile, run, status, until } from '../support/harness.ts';

const signingKey = 'a-test-signing-key';
const nodeToRemove = 'worker-2';

interface Notification {
  headers: IncomingHttpHeaders;
  body: string;
  statusCode: number;
}

describe('approval of risky steps, saved plans, and pausing', () => {
  const notifications: Notification[] = [];
  let receiver: Server;

  beforeAll(async () => {
    await ensureCluster();
    receiver = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        // Refuse the very first notification, so that it has to be sent again.
        const statusCode = notifications.length === 0 ? 503 : 204;
        notifications.push({ headers: request.headers, body, statusCode });
        response.writeHead(statusCode).end();
      });
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    const { port } = receiver.address() as AddressInfo;
    const entries = [`chat=http://127.0.0.1:${port}/hook`, `signing_key=${signingKey}`];
    await run('vault', 'kv', 'put', `-mount=cke/${cluster}/secrets`, 'notifications', ...entries);
  });
  afterAll(async () => {
    await cke('resume', '--cluster', cluster);
    receiver?.close();
    await apply(writeDeclaration());
  });

  test('the removal of a node waits for approval, all other steps go on, and a webhook is notified', async () => {
    const report = await apply(declarationFile(1, withoutNode));
    expect(report).toMatchObject({ outcome: 'waiting', pending: [{ target: nodeToRemove, risk: 'worker-removal' }] });
    // The report may omit the scheduler updates: an earlier operation for this revision may have made them. So check the containers.
    const schedulers = (await allContainers()).filter(({ name }) => name === 'kube-scheduler');
    expect(schedulers.map(({ command }) => command.includes('--v=1'))).toEqual([true, true, true]);
    const [approvalRequest] = (await lastReport()).pending ?? [];
    expect(Date.parse(approvalRequest?.expiresAt ?? '')).toBeGreaterThan(Date.now());
    expect((await cke('status', '--cluster', cluster)).stdout).toContain(
      `cke-client approve ${approvalRequest?.fingerprint}`,
    );
    expect(await nodeNames()).toContain(nodeToRemove);
    const deliveryIds = (calls = notifications) => calls.map(({ headers }) => headers['cke-delivery']);
    await until(
      'the refused notification is sent again',
      () => deliveryIds().lastIndexOf(deliveryIds()[0]) > 0 || undefined,
      {
        seconds: 60,
      },
    );
    for (const { headers, body } of notifications) {
      const [, at, signature] = /^t=(\d+),v1=(\w+)$/u.exec(String(headers['cke-signature'])) ?? [];
      expect(signature).toBe(signatureOf({ signingKey, at: Number(at), body }));
    }
    expect(await reconcile()).toMatchObject({ outcome: 'waiting', done: [] });
    const approvalNotifications = notifications.filter(({ headers }) => headers['cke-event'] === 'approval-needed');
    expect(new Set(deliveryIds(approvalNotifications)).size, 'distinct notifications about the approval request').toBe(
      1,
    );
  });

  test('a rejection blocks the removal until the declaration is applied again, and the blocker says who rejected it and why', async () => {
    expect((await cke('reject', await pendingFingerprint(), '--reason', 'not today', '--cluster', cluster)).code).toBe(
      0,
    );
    const report = await reconcile();
    expect(report.blockers.map(({ because }) => because).join()).toMatch(/was rejected by .*not today/u);
    expect(await nodeNames()).toContain(nodeToRemove);
  });

  test('an approval allows the removal, a second approval fails, and the history records the rejection and the approval', async () => {
    // If this test is being retried, the node may already be gone, so declare it again first.
    await apply(declarationFile(2));
    await apply(declarationFile(2, withoutNode));
    const approvedFingerprint = await pendingFingerprint();
    expect((await cke('approve', approvedFingerprint, '--cluster', cluster)).code).toBe(0);
    await until('the node is gone', async () => !(await nodeNames()).includes(nodeToRemove) || undefined, {
      seconds: 180,
    });
    await until('a converged cluster', async () => (await reconcile()).outcome === 'converged' || undefined, {
      seconds: 120,
    });
    const secondApproval = await cke('approve', approvedFingerprint, '--cluster', cluster);
    expect(secondApproval.code).toBe(1);
    expect(secondApproval.stderr).toContain('matches no pending approval');
    expect(await answersForRemovedNode()).toEqual(new Set(['rejected', 'approved']));
  });

  test('a saved plan is applied exactly as it was reviewed, or not at all', async () => {
    const plan = join(lab.paths.directory, 'plan.json');
    // If this test is being retried, the node may already be back, so remove it without requiring approval.
    await apply(declarationFile(2, withoutNodeOrApprovals));
    const planned = await cke('plan', declarationFile(3), '--out', plan);
    expect(planned.code, planned.stderr).toBe(2);
    await apply(declarationFile(4, withoutNode));
    const stale = await cke('apply', '--plan', plan, '--yes');
    expect(stale).toMatchObject({ code: 1 });
    expect(stale.stderr).toContain('nothing was changed');
    expect(await nodeNames()).not.toContain(nodeToRemove);
    await cke('plan', declarationFile(3), '--out', plan);
    const applied = await cke('apply', '--plan', plan, '--yes');
    expect(applied.code, applied.stderr).toBe(0);
    expect(await nodeNames()).toContain(nodeToRemove);
  });

  test('a paused cluster reports which step is next', async () => {
    await cke('pause', '--reason', 'an e2e test', '--cluster', cluster);
    const report = await apply(declarationFile(5));
    expect(report).toMatchObject({ outcome: 'paused', done: [] });
    expect(report.nextStep).toContain('kube-scheduler');
    expect((await cke('status', '--cluster', cluster)).stdout).toContain(`next: ${report.nextStep}`);
    await cke('resume', '--cluster', cluster);
    await until('a converged cluster', async () => (await reconcile()).outcome === 'converged' || undefined, {
      seconds: 120,
    });
  });
});

const withoutNode = (document: Document) =>
  document.set('nodes', document.createNode(declaredNames.filter((name) => name !== nodeToRemove).map(nodeEntry)));

const withoutNodeOrApprovals = (document: Document) => {
  withoutNode(document);
  document.delete('approvals');
};

function declarationFile(schedulerVerbosity: number, change: (document: Document) => void = () => undefined): string {
  return writeDeclaration((document) => {
    document.setIn(['approvals'], { required_for: ['worker-removal', 'data-loss'], expire_after_hours: 1 });
    document.setIn(['notifications'], { webhooks: [{ name: 'chat', url_secret: 'chat' }] });
    document.setIn(['options', 'kube-scheduler', 'extra_args'], [`--v=${schedulerVerbosity}`]);
    change(document);
  });
}

async function pendingFingerprint(): Promise<string> {
  return until('an approval request', async () => (await status()).status?.lastReport?.pending?.[0]?.fingerprint, {
    seconds: 60,
  });
}

/** The answers to approval requests about the node being removed. Other tests create requests about other targets. */
async function answersForRemovedNode(): Promise<Set<string | undefined>> {
  const entries: (HistoryEntry & { answers?: ApprovalRecord[] })[] = await history();
  const answers = entries.flatMap((entry) => entry.answers ?? []).filter(({ target }) => target === nodeToRemove);
  return new Set(answers.map(({ answer }) => answer?.answer));
}

const nodeNames = async () => (await kubernetesNodes()).map(({ metadata }) => metadata.name);
