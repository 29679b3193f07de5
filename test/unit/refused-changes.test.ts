import { describe, expect, test } from 'vitest';
import { whyNotAnswerable, type ApprovalRecord } from '../../activities/approvals/approval-store.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import { controlPlaneRemovalProblems } from '../../cluster/apply/change-rules.ts';
import { resized } from '../../cluster/reconcile/testing/membership.ts';
import { validateChange } from '../../cluster/declaration/rules/changes.ts';
import { validateEnrolment } from '../../cluster/declaration/rules/enrolment.ts';
import type { Problem } from '../../cluster/declaration/problems/problem.ts';
import { accepted, document, fleet, nodes, options, refused } from '../../cluster/declaration/testing/minimal.ts';
import { mayRestore } from '../../cluster/backups/restore.ts';
import { changedSince } from '../../cluster/apply/saved-plan.ts';
import type { EtcdView } from '../../cluster/view.ts';

const rolling = { update_strategy: 'update_strategy: {rolling_replace: true}' };
const controlPlanesAt = (...lastOctets: number[]) =>
  nodes(...lastOctets.map((n) => `address: 10.0.0.${n}, user: cke, control_plane: true`));
const version = (text: string) => document({ x: `kubernetes_version: ${text}` });
const domain = 'apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, clusterDomain: b.org';

const change = (from: string, to: string) => validateChange(accepted(from), accepted(to));
/** Three etcd members. `synced` has one digit per member that is in sync: '13' means members 1 and 3. */
const etcdView = (synced: string): EtcdView => ({
  state: 'observed',
  members: [1, 2, 3].map((n) => ({
    node: `10.0.0.${n}`,
    id: String(n),
    role: 'voter',
    sync: synced.includes(String(n)) ? 'synced' : 'unsynced',
    leader: 'follower',
  })),
});
const changeWithEtcdState = (to: string, synced: string) =>
  controlPlaneRemovalProblems({
    accepted: accepted(document(controlPlanesAt(1, 2, 3))),
    proposed: accepted(to),
    etcd: etcdView(synced),
  });
const otherClusters = [{ cluster: 'other', nodes: [{ name: 'w-7', address: '10.0.0.2' }] }];

interface Row {
  title: string;
  validate: () => Problem[];
  /** The code and JSON pointer of the expected problem. Omitted if the change is accepted. */
  expectedProblem?: string;
  /** Must match the problem's `got`, `want` and `hint`, joined by semicolons. */
  messagePattern?: RegExp;
}

// prettier-ignore
const rows: Row[] = [
  { title: 'the name is already used by another cluster', validate: () => change(document(controlPlanesAt(1)), document(controlPlanesAt(9))), expectedProblem: 'name-in-use /name', messagePattern: /runs on 10\.0\.0\.1.*name of its own/ },
  { title: 'the service subnet changed', validate: () => change(document(), document({ service_subnet: 'service_subnet: 10.97.0.0/16' })), expectedProblem: 'immutable-field /service_subnet', messagePattern: /10\.96\.0\.0\/16 → 10\.97\.0\.0\/16/ },
  { title: 'the cluster domain changed', validate: () => change(document(), document(options('kubelet', `config: {${domain}}`))), expectedProblem: 'immutable-field /options/kubelet/config/clusterDomain', messagePattern: /cluster\.local → b\.org/ },
  { title: 'a minor version skipped', validate: () => change(version('1.33.5'), version('1.35.0')), expectedProblem: 'minor-skipped /kubernetes_version', messagePattern: /a version of 1\.34 first/ },
  { title: 'a downgrade', validate: () => change(version('1.34.4'), version('1.33.9')), expectedProblem: 'downgrade /kubernetes_version', messagePattern: /1\.34\.4 or later/ },
  { title: 'etcd below the minimum version', validate: () => refused(document({ x: 'images: {etcd: "quay.io/coreos/etcd:v3.5.9"}' })), expectedProblem: 'etcd-version /images/etcd', messagePattern: /3\.6\.14.*older versions are insecure/ },
  { title: 'removes 2 of 3 control planes', validate: () => change(document(controlPlanesAt(1, 2, 3)), document(controlPlanesAt(1))), expectedProblem: 'control-plane-majority /nodes', messagePattern: /1 of 3.*only 1 would stay, but a quorum needs 2.*rolling_replace/ },
  { title: 'replaces all 3 control planes at once', validate: () => change(document(controlPlanesAt(1, 2, 3)), document(controlPlanesAt(4, 5, 6))), expectedProblem: 'control-plane-majority /nodes', messagePattern: /0 of 3.*a majority.*rolling_replace: true/ },
  { title: 'replaces all 3 control planes with rolling_replace', validate: () => change(document(controlPlanesAt(1, 2, 3)), document({ ...controlPlanesAt(4, 5, 6), ...rolling })) },
  { title: 'replaces the control plane that is down', validate: () => changeWithEtcdState(document(controlPlanesAt(1, 3, 4)), '13'), },
  { title: 'removes a healthy control plane and keeps the one that is down', validate: () => changeWithEtcdState(document(controlPlanesAt(1, 3, 4)), '12'), expectedProblem: 'control-plane-margin /nodes', messagePattern: /10\.0\.0\.3 is unsynced.*a quorum needs 2.*bring back or replace 10\.0\.0\.3 first/ },
  { title: 'shrinks 3 → 1 with rolling_replace while all members are in sync', validate: () => changeWithEtcdState(document({ ...controlPlanesAt(1), ...rolling }), '123') },
  { title: 'shrinks 3 → 1 with rolling_replace while one member is down', validate: () => changeWithEtcdState(document({ ...controlPlanesAt(1), ...rolling }), '12'), expectedProblem: 'control-plane-margin /nodes', messagePattern: /2 of 3 members in sync.*all 3 in sync.*bring 10\.0\.0\.3 back/ },
  { title: 'demotes the only control plane that is in sync', validate: () => changeWithEtcdState(document({ ...nodes('address: 10.0.0.1, user: cke', ...[2, 3, 4].map((n) => `address: 10.0.0.${n}, user: cke, control_plane: true`)) }), '1'), expectedProblem: 'control-plane-margin /nodes', messagePattern: /10\.0\.0\.1 \(in sync\) would be removed.*0 of the 2 remaining members are in sync/ },
  { title: 'adds a machine that belongs to another cluster', validate: () => validateEnrolment(accepted(document(fleet(1, 1))), otherClusters), expectedProblem: 'enrolled-elsewhere /nodes/1/address', messagePattern: /w-7 of cluster other.*take it out/ },
  { title: 'encryption of Secrets disabled', validate: () => refused(document(options('kube-api', 'extra_args: ["--encryption-provider-config="]'))), expectedProblem: 'managed-flag /options/kube-api/extra_args/0', messagePattern: /./ },
];

describe('a safe change is accepted; an unsafe change is refused with the field, the actual and required values, and a fix', () => {
  test.each(rows)('$title', ({ validate, expectedProblem, messagePattern = /./ }) => {
    const problems = validate();
    if (expectedProblem === undefined) return expect(problems).toEqual([]);
    const problem = problems.find(({ code, path }) => `${code} ${path}` === expectedProblem);
    expect(problem, JSON.stringify(problems)).toBeDefined();
    expect(`${problem?.got}; ${problem?.want}; ${problem?.hint}`).toMatch(messagePattern);
  });
});

test('shrinking to one control plane needs approval, whatever the declared approval policy', () => {
  const facts = resized({ from: 3, to: 1 });
  expect(facts.declaration.approvals.required_for).not.toContain('control-plane-removal');
  const { pending = [], steps } = decide(facts);
  expect(pending.map(({ risk, because }) => `${risk}: ${because}`)).toContainEqual(
    expect.stringMatching(/^control-plane-removal: .*one control plane tolerates no failure/),
  );
  expect(steps.filter(({ kind }) => kind === 'remove-etcd-member' || kind === 'drain-node')).toEqual([]);
});

test('in a shrink to one control plane, machines that are no longer etcd members are removed without approval', () => {
  const facts = resized({ from: 3, to: 1 });
  const { etcd } = facts.observation;
  if (etcd.state !== 'observed') throw new Error(etcd.state);
  etcd.members = etcd.members.filter(({ node = '' }) => facts.observation.departing?.[node] === undefined);
  const { pending, steps } = decide(facts);
  expect(pending ?? []).toEqual([]);
  expect(steps.map(({ kind }) => kind)).not.toEqual([]);
});

const quorumLost = { voters: { synced: 1, total: 3 }, currentRevision: '900' };
test.each([
  [
    'not if the snapshot is behind the cluster’s revision',
    { ...quorumLost, snapshotRevision: '700', loss: 'not accepted' },
    /200 revisions would be lost/,
  ],
  [
    'yes if the snapshot is behind and the loss is accepted',
    { ...quorumLost, snapshotRevision: '700', loss: 'accepted' },
    undefined,
  ],
  [
    'not if the cluster’s revision is unknown',
    { ...quorumLost, currentRevision: undefined, snapshotRevision: '700', loss: 'not accepted' },
    /cannot observe/,
  ],
  [
    'not while the quorum is healthy',
    { ...quorumLost, voters: { synced: 2, total: 3 }, snapshotRevision: '900', loss: 'accepted' },
    /2 of 3 voters are in sync/,
  ],
  [
    'not if the state of the quorum is unknown',
    { ...quorumLost, voters: undefined, running: ['cp-1', 'cp-2'], snapshotRevision: '900', loss: 'accepted' },
    /cannot observe.*etcd runs on cp-1, cp-2/,
  ],
] as const)('may a snapshot be restored? %s', (_, facts, messagePattern) => {
  const verdict = mayRestore(facts);
  if (messagePattern === undefined) expect(verdict.kind).toBe('allowed');
  else expect(verdict).toMatchObject({ because: expect.stringMatching(messagePattern) as string });
});

const request: ApprovalRecord = {
  kind: 'remove-node',
  target: 'w',
  from: 'worker',
  to: 'gone',
  revision: 1,
  fingerprint: 'f',
  nodes: ['w'],
  risk: 'worker-removal',
  because: 'it left',
  requestedBy: 'bob',
  requestedAt: '2026-01-01T00:00:00Z',
  expiresAt: '2026-01-02T00:00:00Z',
};
const aliceApproval = { answer: 'approved', by: 'alice', at: '2026-01-01T01:00:00Z' } as const;
test.each<[string, ApprovalRecord | undefined, RegExp | undefined]>([
  ['not if no request has this fingerprint', undefined, /no approval was requested/],
  ['not if the request has expired', { ...request, expiresAt: '2026-01-01T02:00:00Z' }, /expired at 2026-01-01T02/],
  ['not from the same approver twice', { ...request, answer: aliceApproval }, /you have approved it already/],
  [
    'not if somebody else has answered',
    { ...request, answer: { ...aliceApproval, by: 'bob' } },
    /bob has approved it already/,
  ],
  [
    'not if the approval was already used',
    { ...request, answer: aliceApproval, spentAt: '2026-01-01T03:00:00Z' },
    /used at .* can be used only once/,
  ],
  ['yes if the request is still open', request, undefined],
])('is an answer to an approval request accepted? %s', (_, value, messagePattern) => {
  const given = { fingerprint: 'f', answer: 'approved', by: 'alice' } as const;
  const refusal = whyNotAnswerable(value && { value }, given, new Date('2026-01-01T12:00:00Z'));
  if (messagePattern === undefined) expect(refusal).toBeUndefined();
  else expect(refusal).toMatch(messagePattern);
});

test('a plan made from an older revision is refused, and the message names both revisions', () => {
  const identity = { text: 't', steps: [], observed: {} };
  const saved = { version: 1, cluster: 'c', madeAt: '', revision: 4, declaration: '', identity } as const;
  expect(changedSince(saved, { revision: 5, identity })).toEqual([
    expect.stringMatching(/the plan is for revision 4, but the next revision is now 5/),
  ]);
});
