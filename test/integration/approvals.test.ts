import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { approvalActivities, approvalFacts, obsoleteApprovals } from '../../activities/approvals/approvals.ts';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import type { Rotation } from '../../cluster/certificates/trust.ts';
import { document, fleet } from '../../cluster/declaration/testing/minimal.ts';
import { CkeError } from '../../cluster/errors.ts';
import { startTestStore } from '../fixtures/test-store.ts';

let now = new Date('2026-01-01T00:00:00.000Z');
let cluster = '';
let epoch = 0;
let clusterCount = 0;

const { store, down } = await startTestStore({ timeoutMs: 3_000, now: () => now });
afterAll(down);

const pendingApproval = (fingerprint: string): PendingApproval => ({
  kind: 'remove-node',
  target: 'w-9',
  from: 'worker',
  to: 'gone',
  revision: 1,
  fingerprint,
  risk: 'worker-removal',
  because: 'it has left the declaration',
  nodes: ['w-9'],
});
const advanceHours = (hours: number) => (now = new Date(now.getTime() + hours * 3_600_000));
const requestApprovals = (...fingerprints: string[]) =>
  store.approvals.request(cluster, fingerprints.map(pendingApproval), { by: 'alice', expireAfterHours: 24, epoch });
const answer = (fingerprint: string, by = 'bob', verdict: 'approved' | 'rejected' = 'approved') =>
  store.approvals.answer(cluster, { fingerprint, answer: verdict, by });
const errorOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (error: unknown) => (error instanceof CkeError ? `${error.complaint.code}: ${error.message}` : String(error)),
  );
const approvalState = async (fingerprint: string) =>
  approvalFacts(await store.approvals.list(cluster), 1, now).stateOf(fingerprint).state;

async function useNewCluster(): Promise<void> {
  cluster = `c-${(clusterCount += 1)}`;
  epoch = await store.epochs.acquire(cluster);
}

describe('an approval request', () => {
  beforeAll(useNewCluster);

  test('keeps its first requester and its expiry time when it is repeated', async () => {
    const [first] = await requestApprovals('q-1');
    advanceHours(1);
    const [again] = await requestApprovals('q-1');
    expect(again).toEqual(first);
    expect(first).toMatchObject({ requestedBy: 'alice', expiresAt: '2026-01-02T00:00:00.000Z' });
    expect(await approvalState('q-1')).toBe('open');
  });

  test('cannot be created by an operation that a newer operation has superseded', async () => {
    const old = epoch;
    epoch = await store.epochs.acquire(cluster);
    const request = store.approvals.request(cluster, [pendingApproval('q-2')], {
      by: 'x',
      expireAfterHours: 1,
      epoch: old,
    });
    expect(await errorOf(request)).toMatch(/^Fenced/);
  });
});

describe('an answer to an approval request', () => {
  beforeAll(useNewCluster);

  test('takes effect as soon as it is recorded, and names the person who gave it', async () => {
    await requestApprovals('q-1');
    expect(await answer('q-1')).toMatchObject({ answer: { answer: 'approved', by: 'bob' } });
    expect(await approvalState('q-1')).toBe('approved');
  });

  test('is final: a second answer is refused, from the same person or from anyone else', async () => {
    expect(await errorOf(answer('q-1'))).toMatch(
      /^ApprovalRefused: q-1 can't be approved: you have approved it already/,
    );
    expect(await errorOf(answer('q-1', 'carol', 'rejected'))).toContain('bob has approved it already');
  });

  test('is accepted from only one of several people who answer at the same time', async () => {
    await requestApprovals('q-2');
    const all = await Promise.all(['a', 'b', 'c', 'd'].map((by) => errorOf(answer('q-2', by))));
    expect(all.filter((one) => one === 'no error')).toHaveLength(1);
  });

  test('is refused if no approval was requested', async () => {
    expect(await errorOf(answer('q-9'))).toContain('no approval was requested');
  });

  test('is valid for one use: afterwards it allows nothing, and can’t be given again without a new request', async () => {
    await store.approvals.spend(cluster, ['q-1'], { epoch });
    expect(await approvalState('q-1')).toBe('open');
    expect(await errorOf(answer('q-1'))).toContain('it was used at');
    await requestApprovals('q-1');
    expect(await approvalState('q-1')).toBe('open');
    expect(await errorOf(answer('q-1'))).toBe('no error');
  });

  test('expires with its request; an expired request can’t be answered, but can be created again', async () => {
    await requestApprovals('q-3');
    await answer('q-3');
    advanceHours(25);
    expect(await approvalState('q-3')).toBe('open');
    await requestApprovals('q-4');
    advanceHours(25);
    expect(await errorOf(answer('q-4'))).toContain('it expired at');
    const [again] = await requestApprovals('q-4');
    expect(Date.parse(again?.expiresAt ?? '')).toBeGreaterThan(now.getTime());
    expect(again?.answer).toBeUndefined();
  });

  test('is stored with its reason if it is a rejection', async () => {
    await requestApprovals('q-5');
    await store.approvals.answer(cluster, { fingerprint: 'q-5', answer: 'rejected', by: 'bob', reason: 'not today' });
    const facts = approvalFacts(await store.approvals.list(cluster), 1, now);
    expect(facts.stateOf('q-5')).toEqual({ state: 'rejected', by: 'bob', reason: 'not today' });
  });

  test('outlasts convergence if it lets an encryption key change proceed without waiting for an unreachable control plane', async () => {
    const keyChange = {
      ...pendingApproval('q-7'),
      kind: 'change-encryption-key-without',
      target: 'cp-3',
      to: 'secretbox key-2',
    };
    await store.approvals.request(cluster, [keyChange], { by: 'timer', expireAfterHours: 24, epoch });
    await answer('q-7');
    const plan = { phase: 'converged' as const, steps: [], blockers: [], waits: [] };
    expect(obsoleteApprovals(await store.approvals.list(cluster), plan, now)).toEqual([]);
  });

  test('becomes obsolete when the cluster has converged, and not before', async () => {
    await requestApprovals('q-6');
    await answer('q-6');
    const records = await store.approvals.list(cluster);
    const plan = { phase: 'components' as const, steps: [], blockers: [], waits: [] };
    expect(obsoleteApprovals(records, plan, now)).toEqual([]);
    expect(obsoleteApprovals(records, { ...plan, phase: 'converged' }, now)).toEqual(['q-6']);
  });
});

describe('a policy that requires approval by another person', () => {
  const policy = {
    required_for: ['worker-removal' as const, 'certificate-authority-rotation' as const],
    expire_after_hours: 24,
    by_another_person: true,
  };
  const activities = approvalActivities({ store });
  const missingForRotation = (input: Parameters<typeof activities.missingForRotation>[0]) =>
    activities.missingForRotation(input);
  const approve = (by: string, fingerprint = 'q-1') =>
    errorOf(activities.answerApproval({ cluster, fingerprint, answer: 'approved', by }));
  const selfApprovalError = (by: string) => `ApprovalRefused: ${by} can’t approve this change: ${by} asked for it`;
  const versions = { kubernetesVersion: '1.37.3', defaults: 1 };
  const declare = (text: string, by: string) => store.declarations.put(cluster, text, { ...versions, by });
  const requestApproval = (overrides: Partial<PendingApproval> & { fingerprint: string }) =>
    store.approvals.request(cluster, [{ ...pendingApproval(overrides.fingerprint), ...overrides }], {
      by: 'timer',
      expireAfterHours: 24,
      epoch,
    });

  beforeEach(async () => {
    await useNewCluster();
    await store.approvals.putPolicy(cluster, policy, { epoch });
    await declare('name: x', 'alice');
  });

  test('whoever applied the revision can’t approve it, somebody else can', async () => {
    await requestApprovals('q-1');
    expect(await approve('alice')).toBe(selfApprovalError('alice'));
    expect(await approve('bob')).toBe('no error');
  });

  test('whoever applied the declaration still can’t approve it after somebody else has rotated a CA', async () => {
    await store.declarations.putTrust(cluster, {}, { by: 'bob', expectedRevision: 1 });
    await store.declarations.putTrust(cluster, {}, { by: 'carol', expectedRevision: 2 });
    await requestApproval({ fingerprint: 'q-1', revision: 3 });
    expect(await approve('alice')).toBe(selfApprovalError('alice'));
    expect(await approve('bob')).toBe('no error');
  });

  describe('when a change awaits approval and somebody else applies a second change', () => {
    const strict = 'approvals: {by_another_person: true, required_for: [outage]}';
    const weakenedPolicy = {
      kind: 'change-approvals',
      target: 'policy',
      from: 'outage, another person',
      to: 'not required',
      revision: 4,
    };

    test('the author of the first change still can’t approve it, and everybody else can', async () => {
      await declare(document({ approvals: strict }), 'carol');
      await declare(document(), 'alice');
      await declare(document({ ...fleet(1, 1) }), 'bob');
      await requestApproval({ ...weakenedPolicy, fingerprint: 'q-1' });
      expect(await approve('alice')).toBe(selfApprovalError('alice'));
      expect(await approve('bob')).toBe('no error');
    });

    test('if the first change came from an inventory, everybody except the template’s author can approve it', async () => {
      const putFromInventory = (text: string, templateBy: string) =>
        store.declarations.put(cluster, text, { ...versions, by: 'inventory', templateBy });
      await putFromInventory(document({ approvals: strict }), 'carol');
      await putFromInventory(document(), 'alice');
      await putFromInventory(document({ ...fleet(1, 1) }), 'bob');
      await store.inventory.setTemplate(cluster, { text: '', replaces: 4, by: 'bob' });
      await requestApproval({ ...weakenedPolicy, fingerprint: 'q-1' });
      expect(await approve('alice')).toBe(selfApprovalError('alice'));
      expect(await approve('bob')).toBe('no error');
    });

    test('if several people have weakened the policy, none of them can approve that change', async () => {
      await declare(document({ approvals: strict }), 'carol');
      await declare(document({ approvals: 'approvals: {by_another_person: true}' }), 'alice');
      await declare(document(), 'bob');
      await requestApproval({ ...weakenedPolicy, fingerprint: 'q-1' });
      for (const by of ['alice', 'bob']) expect(await approve(by)).toBe(selfApprovalError(by));
      expect(await approve('carol')).toBe('no error');
    });
  });

  test('a change from an inventory can’t be approved by whoever set the template or approved removing the nodes', async () => {
    await store.inventory.setTemplate(cluster, { text: 'name: x', replaces: 1, by: 'dora' });
    await declare(document(fleet(1, 3)), 'alice');
    await declare(document(fleet(1, 2)), 'inventory, approved by carol');
    await requestApproval({ fingerprint: 'q-1', target: '10.0.0.4', revision: 3 });
    expect(await approve('dora')).toBe(selfApprovalError('dora'));
    expect(await approve('carol')).toBe(selfApprovalError('carol'));
    expect(await approve('alice')).toBe('no error');
  });

  test('reboots and repairs can’t be approved by the person who requested them', async () => {
    const bobsRequest = { target: 'w-9', askedBy: 'bob' };
    const [reboot] = await requestApproval({ ...bobsRequest, fingerprint: 'q-1', kind: 'reboot-node', risk: 'reboot' });
    await requestApproval({ ...bobsRequest, fingerprint: 'q-2', kind: 'repair-machine', risk: 'repair' });
    expect(reboot).toMatchObject({ requestedBy: 'bob' });
    for (const fingerprint of ['q-1', 'q-2']) {
      expect(await approve('bob', fingerprint)).toBe(selfApprovalError('bob'));
      expect(await approve('alice', fingerprint)).toBe('no error');
    }
  });

  test('nobody can approve a resource deletion while it is unknown who deleted the definition', async () => {
    const deletion = { kind: 'delete-resource', target: 'Namespace web', revision: 0, risk: 'data-loss' as const };
    await requestApproval({ ...deletion, fingerprint: 'q-1' });
    expect(await approve('bob')).toContain('there is no record of who requested it');
    await requestApproval({ ...deletion, fingerprint: 'q-2', askedBy: 'bob' });
    expect(await approve('bob', 'q-2')).toBe(selfApprovalError('bob'));
    expect(await approve('alice', 'q-2')).toBe('no error');
  });

  test('the rotation of a CA waits for the approval of another person', async () => {
    const rotation = { cluster, of: 'etcd-peer', to: 'root-1', by: 'bob' } as const;
    const missing = await missingForRotation(rotation);
    expect(missing).toMatch(/^the approval of another person: cke-client approve [0-9a-f]{20} --cluster c-/u);
    const pending = approvalFacts(await store.approvals.list(cluster), 1, now).ofCampaigns ?? [];
    expect(pending).toMatchObject([{ kind: 'rotate-ca', target: 'etcd-peer', askedBy: 'bob' }]);
    const fingerprint = pending[0]?.fingerprint ?? '';
    expect(await approve('bob', fingerprint)).toBe(selfApprovalError('bob'));
    expect(await missingForRotation(rotation)).toBe(missing);
    expect(await approve('alice', fingerprint)).toBe('no error');
    expect(await missingForRotation(rotation)).toBeUndefined();
    const plan = { phase: 'converged' as const, steps: [], blockers: [], waits: [] };
    expect(
      obsoleteApprovals(await store.approvals.list(cluster), plan, now),
      'the approval is kept until the rotation begins',
    ).toEqual([]);
  });

  test('a rejected rotation does not begin, and a rotation in progress needs no approval', async () => {
    const rotation = { cluster, of: 'etcd-peer', to: 'root-1', by: 'bob' } as const;
    await missingForRotation(rotation);
    const fingerprint = (await store.approvals.list(cluster))[0]?.fingerprint ?? '';
    await activities.answerApproval({ cluster, fingerprint, answer: 'rejected', by: 'alice', reason: 'not today' });
    expect(await errorOf(missingForRotation(rotation))).toBe(
      'RotationRefused: etcd-peer is not rotated: alice rejected it: not today',
    );
    const rotationFields = {
      from: 'root-0',
      to: 'root-1',
      by: 'bob',
      startedAt: now.toISOString(),
      since: now.toISOString(),
    };
    const inProgress: Rotation = {
      ...rotationFields,
      stage: 'trust-both',
      direction: 'forward',
      without: [],
      pods: 'ask',
    };
    await store.declarations.putTrust(cluster, { 'etcd-peer': inProgress }, { by: 'bob', expectedRevision: 1 });
    expect(await missingForRotation({ ...rotation, to: 'root-2' })).toBeUndefined();
  });

  test('the policy cannot be changed by an operation that a newer operation has superseded', async () => {
    const old = epoch;
    epoch = await store.epochs.acquire(cluster);
    expect(await errorOf(store.approvals.putPolicy(cluster, policy, { epoch: old }))).toMatch(/^Fenced/);
  });
});
