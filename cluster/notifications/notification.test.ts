import { describe, expect, test } from 'vitest';
import { unsentNotifications, notificationsOf, type SentNotificationKeys } from './notification.ts';
import type { OperationReport } from '../plan.ts';

const converged: OperationReport = {
  outcome: 'converged',
  rounds: 1,
  done: [],
  failed: [],
  blockers: [],
  waits: [],
  revision: 3,
  epoch: 1,
};
const unreachable = (node: string, seconds: number): OperationReport => ({
  ...converged,
  outcome: 'blocked',
  blockers: [
    {
      gate: 'node-unreachable',
      code: 'NodeUnreachable',
      node,
      because: `${node} does not answer for ${seconds} s`,
      fix: `bring ${node} back`,
    },
  ],
});
const crashLoop: OperationReport = {
  ...converged,
  outcome: 'blocked',
  blockers: [{ gate: 'crash-loop', code: 'CrashLoop', node: 'w-1', component: 'kubelet', because: 'it dies' }],
};
const failed: OperationReport = {
  ...converged,
  outcome: 'failed',
  failed: [{ step: 'run kubelet on w-1: args changed', code: 'NotHealthy', message: 'it is not healthy' }],
};

/** For each report in order, the events that it causes to be sent. */
function sentEvents(reports: OperationReport[]): string[][] {
  let sentKeys: SentNotificationKeys = {};
  return reports.map((report) => {
    const next = unsentNotifications(notificationsOf('prod', report), sentKeys);
    sentKeys = next.told;
    return next.news.map(({ event }) => event);
  });
}

describe('which notifications are sent, and how often', () => {
  test.each<[string, OperationReport[], string[][]]>([
    ['a converged cluster sends nothing', [converged, converged], [[], []]],
    [
      'the same problem is sent once, even if the numbers in its message change',
      [unreachable('w-1', 5), unreachable('w-1', 65)],
      [['blocked'], []],
    ],
    [
      'the same problem on another node is sent again',
      [unreachable('w-1', 5), unreachable('w-2', 5)],
      [['blocked'], ['blocked']],
    ],
    [
      '"converged" is sent only after a problem',
      [unreachable('w-1', 5), converged, converged],
      [['blocked'], ['converged'], []],
    ],
    [
      'a problem that returns after "converged" is sent again',
      [unreachable('w-1', 5), converged, unreachable('w-1', 5)],
      [['blocked'], ['converged'], ['blocked']],
    ],
    ['a crash loop is sent once, as the event "crash-loop"', [crashLoop, crashLoop], [['crash-loop'], []]],
    ['a failed step is sent once', [failed, failed, converged], [['failed'], [], ['converged']]],
  ])('%s', (_case, reports, events) => {
    expect(sentEvents(reports)).toEqual(events);
  });

  test('a request for approval includes the command to approve it', () => {
    const pending = {
      kind: 'upgrade',
      target: 'etcd',
      from: 'v3.6.15',
      to: 'v3.6.16',
      revision: 3,
      fingerprint: '3f9c2a71d04be85c6a10',
      risk: 'version-upgrade' as const,
      because: 'etcd goes from v3.6.15 to v3.6.16',
      nodes: ['cp-1'],
    };
    const [notification] = notificationsOf('prod', { ...converged, outcome: 'waiting', pending: [pending] });
    expect(notification).toMatchObject({ event: 'approval-needed', keys: ['3f9c2a71d04be85c6a10'] });
    expect(notification?.lines[0]).toContain('cke-client approve 3f9c2a71d04be85c6a10 --cluster prod');
  });

  test('a certificate that is not being renewed is reported with its expiry date', () => {
    const because = 'its etcd-server certificate expires at 2026-02-01T00:00:00Z';
    const report = {
      ...converged,
      outcome: 'failed' as const,
      expiring: [{ node: 'cp-1', component: 'etcd' as const, because }],
    };
    const notification = notificationsOf('prod', report).find(({ event }) => event === 'certificate-expiry');
    expect(notification).toMatchObject({ keys: ['cp-1 etcd'], lines: [`etcd on cp-1: ${because}`] });
  });
});
