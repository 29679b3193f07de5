import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { Document } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { signatureOf } from '../../activities/notify/post.ts';
import type { ApprovalRecord } from '../../activities/store/approvals.ts';
import type { HistoryEntry } from '../../activities/store/history.ts';
import { allContainers } from './containers.ts';
import { declaredNames, nodeEntry, writeDeclaration } from './declaration.ts';
import { kubernetesNodes, ensureCluster } from './cluster-setup.ts';
import { apply, cke, cluster, history, lab, lastReport, reconcile, run, status, until } from './story.ts';

const signingKey = 'a-key-of-the-story';
const leaver = 'worker-2';

interface Told {
  headers: IncomingHttpHeaders;
  body: string;
  answered: number;
}

describe('approval of risky steps, saved plans, and pausing', () => {
  const told: Told[] = [];
  let receiver: Server;

  beforeAll(async () => {
    await ensureCluster();
    receiver = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        // Refuse the very first notification, so that it has to be sent again.
        const answered = told.length === 0 ? 503 : 204;
        told.push({ headers: request.headers, body, answered });
        response.writeHead(answered).end();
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
    const report = await apply(declared(1, withoutLeaver));
    expect(report).toMatchObject({ outcome: 'waiting', pending: [{ target: leaver, risk: 'worker-removal' }] });
    // Check the containers, not the report: the new revision may have triggered an earlier operation that updated the schedulers.
    const schedulers = (await allContainers()).filter(({ name }) => name === 'kube-scheduler');
    expect(schedulers.map(({ command }) => command.includes('--v=1'))).toEqual([true, true, true]);
    const [question] = (await lastReport()).pending ?? [];
    expect(Date.parse(question?.expiresAt ?? '')).toBeGreaterThan(Date.now());
    expect((await cke('status', '--cluster', cluster)).stdout).toContain(`cke-client approve ${question?.fingerprint}`);
    expect(await nodeNames()).toContain(leaver);
    const deliveries = (calls = told) => calls.map(({ headers }) => headers['cke-delivery']);
    await until(
      'the refused notification is sent again',
      () => deliveries().lastIndexOf(deliveries()[0]) > 0 || undefined,
      {
        seconds: 60,
      },
    );
    for (const { headers, body } of told) {
      const [, at, signature] = /^t=(\d+),v1=(\w+)$/u.exec(String(headers['cke-signature'])) ?? [];
      expect(signature).toBe(signatureOf({ signingKey, at: Number(at), body }));
    }
    expect(await reconcile()).toMatchObject({ outcome: 'waiting', done: [] });
    const questions = told.filter(({ headers }) => headers['cke-event'] === 'approval-needed');
    expect(new Set(deliveries(questions)).size, 'distinct notifications about the approval request').toBe(1);
  });

  test('a rejection blocks the removal and shows who rejected it and why, until the declaration is applied again', async () => {
    expect((await cke('reject', await fingerprint(), '--reason', 'not today', '--cluster', cluster)).code).toBe(0);
    const report = await reconcile();
    expect(report.blockers.map(({ because }) => because).join()).toMatch(/was rejected by .*not today/u);
    expect(await nodeNames()).toContain(leaver);
  });

  test('an approval allows the removal and cannot be given twice, and the history records both answers', async () => {
    // If this test is being retried, the node may already be gone, so declare it again first.
    await apply(declared(2));
    await apply(declared(2, withoutLeaver));
    const answered = await fingerprint();
    expect((await cke('approve', answered, '--cluster', cluster)).code).toBe(0);
    await until('the node is gone', async () => !(await nodeNames()).includes(leaver) || undefined, {
      seconds: 180,
    });
    await until('a converged cluster', async () => (await reconcile()).outcome === 'converged' || undefined, {
      seconds: 120,
    });
    const twice = await cke('approve', answered, '--cluster', cluster);
    expect(twice.code).toBe(1);
    expect(twice.stderr).toContain('does not wait for an answer');
    expect(await answersOnLeaver()).toEqual(new Set(['rejected', 'approved']));
  });

  test('a live worker carries out a saved plan exactly as it was reviewed, or not at all', async () => {
    const plan = join(lab.paths.directory, 'plan.json');
    // If this test is being retried, the node may already be back, so remove it without requiring approval.
    await apply(declared(2, withoutLeaverOrApprovals));
    const made = await cke('plan', declared(3), '--out', plan);
    expect(made.code, made.stderr).toBe(2);
    await apply(declared(4, withoutLeaver));
    const stale = await cke('apply', '--plan', plan, '--yes');
    expect(stale).toMatchObject({ code: 1 });
    expect(stale.stderr).toContain('nothing was changed');
    expect(await nodeNames()).not.toContain(leaver);
    await cke('plan', declared(3), '--out', plan);
    const applied = await cke('apply', '--plan', plan, '--yes');
    expect(applied.code, applied.stderr).toBe(0);
    expect(await nodeNames()).toContain(leaver);
  });

  test('a paused cluster reports which step is next', async () => {
    await cke('pause', '--reason', 'the story', '--cluster', cluster);
    const report = await apply(declared(5));
    expect(report).toMatchObject({ outcome: 'paused', done: [] });
    expect(report.nextStep).toContain('kube-scheduler');
    expect((await cke('status', '--cluster', cluster)).stdout).toContain(`next: ${report.nextStep}`);
    await cke('resume', '--cluster', cluster);
    await until('a converged cluster', async () => (await reconcile()).outcome === 'converged' || undefined, {
      seconds: 120,
    });
  });
});

const withoutLeaver = (document: Document) =>
  document.set('nodes', document.createNode(declaredNames.filter((name) => name !== leaver).map(nodeEntry)));

const withoutLeaverOrApprovals = (document: Document) => {
  withoutLeaver(document);
  document.delete('approvals');
};

function declared(verbosity: number, change: (document: Document) => void = () => undefined): string {
  return writeDeclaration((document) => {
    document.setIn(['approvals'], { required_for: ['worker-removal', 'data-loss'], expire_after_hours: 1 });
    document.setIn(['notifications'], { webhooks: [{ name: 'chat', url_secret: 'chat' }] });
    document.setIn(['options', 'kube-scheduler', 'extra_args'], [`--v=${verbosity}`]);
    change(document);
  });
}

async function fingerprint(): Promise<string> {
  return until('an approval request', async () => (await status()).status?.lastReport?.pending?.[0]?.fingerprint, {
    seconds: 60,
  });
}

/** The answers to approval requests about the node being removed. Other tests create requests about other targets. */
async function answersOnLeaver(): Promise<Set<string | undefined>> {
  const entries: (HistoryEntry & { answers?: ApprovalRecord[] })[] = await history();
  const answers = entries.flatMap((entry) => entry.answers ?? []).filter(({ target }) => target === leaver);
  return new Set(answers.map(({ answer }) => answer?.answer));
}

const nodeNames = async () => (await kubernetesNodes()).map(({ metadata }) => metadata.name);
