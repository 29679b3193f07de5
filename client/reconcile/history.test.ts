import { expect, test, vi } from 'vitest';
import type { ApprovalRecord } from '../../activities/approvals/approval-store.ts';
import type { HistoryEntry } from '../../activities/store/history.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { historyText, showHistory, withIssuedCertificates, withAnswers, withLoginKeys } from './history.ts';

vi.mock(import('../terminal/output.ts'), async (original) => ({ ...(await original()), print: vi.fn() }));

const entry = (at: string): HistoryEntry => ({
  at,
  because: 'alice applied cluster.yaml',
  requestedBy: 'alice@bastion',
  report: { outcome: 'converged', rounds: 1, done: [], failed: [], blockers: [], waits: [], revision: 3, epoch: 1 },
});
const answeredApproval = (at: string, answer: 'approved' | 'rejected'): ApprovalRecord => ({
  kind: 'upgrade',
  target: 'etcd',
  from: 'v3.6.15',
  to: 'v3.6.16',
  revision: 3,
  fingerprint: at,
  risk: 'version-upgrade',
  because: 'etcd goes from v3.6.15 to v3.6.16',
  nodes: ['cp-1'],
  requestedBy: 'alice@bastion',
  requestedAt: '2026-01-01T00:00:00.000Z',
  expiresAt: '2026-01-02T00:00:00.000Z',
  answer: { answer, by: 'bob@bastion', at, ...(answer === 'rejected' && { reason: 'not today' }) },
});

test('an approval or rejection is listed with the next operation, or with the last operation if none followed', () => {
  const entries = [entry('2026-01-01T01:00:00.000Z'), entry('2026-01-01T02:00:00.000Z')];
  const answers = [
    answeredApproval('2026-01-01T00:30:00.000Z', 'approved'),
    answeredApproval('2026-01-01T01:30:00.000Z', 'rejected'),
    answeredApproval('2026-01-01T02:30:00.000Z', 'approved'),
  ];
  const { answer: _none, ...unanswered } = answeredApproval('2026-01-01T03:00:00.000Z', 'approved');
  const withEvents = withAnswers(entries, [...answers, unanswered]);
  expect(withEvents.map((one) => one.answers?.map(({ fingerprint }) => fingerprint))).toEqual([
    ['2026-01-01T00:30:00.000Z'],
    ['2026-01-01T01:30:00.000Z', '2026-01-01T02:30:00.000Z'],
  ]);
  const text = historyText(withEvents, { now: Date.parse('2026-01-01T03:00:00.000Z'), detail: 'steps' });
  expect(text).toContain('bob@bastion rejected upgrade: etcd, v3.6.15 → v3.6.16: not today');
});

test('--limit 1 leaves out the approvals of the operations that are not listed', async () => {
  const newestFirst = [entry('2026-01-01T02:00:00.000Z'), entry('2026-01-01T01:00:00.000Z')];
  const [earlier, later] = ['00:30', '01:30'].map((time) => answeredApproval(`2026-01-01T${time}:00.000Z`, 'approved'));
  const store = {
    declarations: { clusters: async () => ['demo'] },
    destructions: { get: async () => undefined },
    history: { list: async (_cluster: string, limit: number) => newestFirst.slice(0, limit) },
    approvals: { list: async () => [earlier, later] },
    issued: { list: async () => [] },
    loginKeys: { list: async () => [] },
  };
  await showHistory({ store: () => store } as unknown as Session, { limit: 1, output: 'json' });
  expect(vi.mocked(print).mock.lastCall?.[0].data).toEqual([{ ...newestFirst[0], answers: [later] }]);
});

test('history shows who obtained a kubeconfig, and for which user', () => {
  const entries = [entry('2026-01-01T01:00:00.000Z'), entry('2026-01-01T02:00:00.000Z')];
  const issuedAt = (at: string) => ({
    at,
    by: 'alice@bastion',
    user: 'bob',
    groups: ['viewers'],
    serial: '0a:0b',
    notAfter: '2026-01-01T04:00:00.000Z',
  });
  const [before, during, after] = ['00:30', '01:30', '02:30'].map((time) => issuedAt(`2026-01-01T${time}:00.000Z`));
  const withEvents = withIssuedCertificates(
    entries,
    [before, during, after].flatMap((one) => one ?? []),
  );
  expect(withEvents.map(({ access }) => access)).toEqual([[before], [during, after]]);
  for (const detail of ['summary', 'steps'] as const)
    expect(historyText(withEvents, { now: 0, detail })).toMatch(
      /alice@bastion obtained a kubeconfig for bob \(viewers\)/,
    );
});

test('history shows who replaced the SSH key, and the fingerprint of the new key', () => {
  const entries = [entry('2026-01-01T01:00:00.000Z'), entry('2026-01-01T02:00:00.000Z')];
  const keyRecord = (time: string, change: 'used' | 'alone') => ({
    at: `2026-01-01T${time}:00.000Z`,
    by: 'alice@bastion',
    change,
    fingerprint: 'SHA256:abc',
  });
  const keys = [keyRecord('01:30', 'used'), keyRecord('01:31', 'alone')];
  const withEvents = withLoginKeys(entries, keys);
  expect(withEvents.map(({ loginKeys }) => loginKeys)).toEqual([undefined, keys]);
  for (const detail of ['summary', 'steps'] as const) {
    const text = historyText(withEvents, { now: 0, detail });
    expect(text).toContain('alice@bastion switched node logins to the new SSH key SHA256:abc');
    expect(text).toContain('alice@bastion removed the old SSH key from the nodes; the new key is SHA256:abc');
  }
});

test('if an approval was given after the last operation ended, --steps lists the approval in a separate section', () => {
  const ended = entry('2026-01-01T01:00:00.000Z');
  const entries = [{ ...ended, report: { ...ended.report, done: ['start rivers'] } }];
  const before = answeredApproval('2026-01-01T00:30:00.000Z', 'rejected');
  const after = answeredApproval('2026-01-01T01:30:00.000Z', 'approved');
  const textWith = (answers: ApprovalRecord[]) =>
    historyText(withAnswers(entries, answers), { now: 0, detail: 'steps' });
  expect(textWith([before, after])).toBe(
    `${textWith([before])}\n\nSince the last operation ended:\n` +
      '  2026-01-01T01:30:00.000Z  bob@bastion approved upgrade: etcd, v3.6.15 → v3.6.16',
  );
  expect(textWith([before])).toMatch(/rejected.*\n.*start rivers$/u);
});
