import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { approvalFacts } from '../../activities/approvals/approvals.ts';
import { planIdentityOf } from '../../activities/apply/plan-identity.ts';
import type { ApprovalRecord } from '../../activities/approvals/approval-store.ts';
import { explanationOf } from '../../client/reconcile/why.ts';
import { readPlan, writePlan } from '../../client/apply/saved-plan-file.ts';
import type { PendingApproval } from '../../cluster/approvals/approval.ts';
import { untilApiServersAreDone } from '../../cluster/components/rollout/api-servers.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import { noteOnDeparted } from '../../cluster/nodes/departing.ts';
import { placements, type Facts, type FoundBlocker, type FoundWait } from '../../cluster/reconcile/facts.ts';
import { mergeBlockersByReason, mergeWaitsByReason } from '../../cluster/reconcile/same-reason.ts';
import { converged, declare, requireDeclaredNode, requireObservedNode } from '../../cluster/reconcile/testing/fleet.ts';
import { all, crashLooping, outdated, unreachable } from '../../cluster/reconcile/testing/situations.ts';
import { factsForUpgrade } from '../../cluster/reconcile/testing/upgrades.ts';
import { notificationsOf, unsentNotifications } from '../../cluster/notifications/notification.ts';
import type { FailedStep, OperationReport, Plan } from '../../cluster/plan.ts';
import { requireUnchanged, type SavedPlan } from '../../cluster/apply/saved-plan.ts';
import { viewCluster } from '../../cluster/view.ts';

/** A copy in which every sentence is replaced by one that names no node, and differs from all others. */
function reworded<T>(value: T): T {
  let sentences = 0;
  const reword = (key: string, field: unknown) =>
    ['because', 'message', 'step', 'on'].includes(key) ? `so${'o'.repeat(sentences++)} different` : field;
  return JSON.parse(JSON.stringify(value, reword)) as T;
}

/** What the code of each release has made of `schedulerChange` and `onlyApiServerChange`. Never regenerate it. */
const earlier = JSON.parse(
  readFileSync(new URL('../fixtures/saved-by-earlier-releases.json', import.meta.url), 'utf8'),
) as Record<string, { plan: SavedPlan; outage: PendingApproval }>;

const small = () => converged(declare({ controlPlanes: 1, workers: 1 }));
const schedulerChange = () => outdated('kube-scheduler', 'cp-1')(small());

function onlyApiServerChange(): Facts {
  const { declaration, ...facts } = outdated('kube-apiserver', 'cp-1')(small());
  return {
    ...facts,
    declaration: { ...declaration, approvals: { ...declaration.approvals, required_for: ['outage'] } },
  };
}

function kubernetesOf({ observation: { kubernetes } }: Facts) {
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  return kubernetes;
}

describe('a saved plan', () => {
  function save(facts: Facts, plan: Plan = decide(facts)): SavedPlan {
    const [revision, text] = [1, 'name: test\n'];
    const identity = planIdentityOf({ ...facts, plan, revision, text });
    return { version: 1, cluster: 'test', madeAt: '2026-01-01T00:00:00.000Z', revision, declaration: text, identity };
  }

  function planFile(): string {
    const directory = mkdtempSync(join(tmpdir(), 'cke-plan-'));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    return join(directory, 'plan.json');
  }

  test('stays valid when the reasons of its steps are reworded', () => {
    const [facts, file] = [schedulerChange(), planFile()];
    kubernetesOf(facts).outdatedObjects = [{ key: 'ClusterRole/a', because: 'it is missing' }];
    writePlan(file, save(facts));
    expect(readPlan(file)).toEqual(save(facts));
    expect(readPlan(file).identity.steps).toHaveLength(2);
    requireUnchanged(readPlan(file), save(facts, reworded(decide(facts))));
  });

  const withDrain = (facts: Facts, pod: string, at = '2025-12-31T00:00:00Z') => {
    facts.observation.records.reboots = { 'worker-1': { by: 'alice', at } };
    kubernetesOf(facts).podsToEvict = { 'worker-1': [pod] };
  };

  test.each<[string, (facts: Facts, variant: 'a' | 'b') => void]>([
    [
      'a component would get another spec',
      (facts, variant) =>
        void (facts.declaration = {
          ...facts.declaration,
          images: { ...facts.declaration.images, rivers: `example.com/rivers:${variant}` },
        }),
    ],
    [
      'damaged files would be written too',
      (facts, variant) => {
        outdated('kubelet', 'worker-1')(facts);
        if (variant === 'b') requireObservedNode(facts, 'worker-1').damage = { kubelet: 'a file is missing' };
      },
    ],
    [
      'another label would be removed',
      (facts, variant) => {
        facts.observation.records.ownedAttributes['worker-1'] = { labels: [variant], annotations: [], taints: [] };
        for (const node of kubernetesOf(facts).nodes) node.labels = { ...node.labels, [variant]: 'yes' };
      },
    ],
    ['another pod would be evicted', (facts, variant) => withDrain(facts, `web/${variant}`)],
    [
      'it would carry out another request',
      (facts, variant) => withDrain(facts, 'web/a', `2025-12-${variant === 'a' ? 30 : 31}T00:00:00Z`),
    ],
  ])('is stale if its steps read the same, but %s', (_, change) => {
    const [before, after] = [small(), small()];
    change(before, 'a');
    change(after, 'b');
    expect(reworded(decide(after).steps)).toEqual(reworded(decide(before).steps));
    expect(() => requireUnchanged(save(before), save(after))).toThrow('no longer wanted');
  });

  test.each(Object.entries(earlier))('of release %s is refused as stale, with that reason', (_, { plan }) => {
    const file = planFile();
    writeFileSync(file, JSON.stringify(plan));
    expect(() => requireUnchanged(readPlan(file), save(schedulerChange()))).toThrow(
      expect.objectContaining({ name: 'StalePlan', message: expect.stringContaining('saved by an earlier release') }),
    );
  });

  test('stays valid when an earlier client drops its format', () => {
    const saved = save(schedulerChange());
    const { format: _format, ...identity } = saved.identity;
    expect(() => requireUnchanged({ ...saved, identity }, saved)).not.toThrow();
  });
});

describe('the approval of an outage', () => {
  const now = new Date('2026-01-01T00:00:00Z');
  const granted = (request: PendingApproval): ApprovalRecord => ({
    ...request,
    requestedBy: 'alice',
    requestedAt: now.toISOString(),
    expiresAt: '2026-01-02T00:00:00Z',
    answer: { answer: 'approved', by: 'bob', at: now.toISOString() },
  });
  const planWith = (facts: Facts, records: ApprovalRecord[], revision = 1) =>
    decide({ ...facts, approvals: approvalFacts(records, revision, now) });
  const inOtherWords = (): Facts => ({
    ...onlyApiServerChange(),
    compare: ({ component }) => (component === 'kube-apiserver' ? 'other words' : undefined),
  });
  const [current] = planWith(onlyApiServerChange(), []).pending ?? [];

  test.each<readonly [string, PendingApproval]>([
    ['this release', current!],
    ...Object.entries(earlier).map(([release, { outage }]) => [`release ${release}`, outage] as const),
  ])('that %s has recorded holds for one container and revision only', (_, request) => {
    const records = [granted(request)];
    expect(planWith(onlyApiServerChange(), records).steps).toMatchObject([
      { risk: 'outage', approvals: [request.fingerprint] },
    ]);
    expect(planWith(onlyApiServerChange(), records, 2).steps).toEqual([]);
    const later = onlyApiServerChange();
    requireObservedNode(later, 'cp-1').containers['kube-apiserver']!.id = 'another';
    expect(planWith(later, records).steps).toEqual([]);
  });

  test('holds in any wording, but not if damaged files would be written too', () => {
    const [facts, records] = [inOtherWords(), [granted(current!)]];
    expect(planWith(facts, records).steps).toMatchObject([{ approvals: [current!.fingerprint] }]);
    requireObservedNode(facts, 'cp-1').damage = { 'kube-apiserver': 'a file is missing' };
    expect(planWith(facts, records).pending).toHaveLength(1);
  });

  test.each(Object.entries(earlier))('of release %s holds only for the reason that was approved', (_, { outage }) => {
    expect(planWith(inOtherWords(), [granted(outage)]).steps).toEqual([]);
  });
});

describe('blockers and waits', () => {
  const facts = converged(declare({ workers: 14 }));
  const workers = facts.declaration.nodes.slice(3).map(({ name }) => name);
  const reasonOn = (node: string) => ({
    kind: node === 'worker-13' ? 'rare' : 'usual',
    because: 'it waits',
    quote: node === 'worker-14' ? 'disk full' : `${node} is silent for ${node.length} s`,
  });

  test('are merged by their kind and by what they quote, in any wording', () => {
    const blockers = workers.map((node): FoundBlocker => ({ gate: 'a', code: 'NotHealthy', node, ...reasonOn(node) }));
    const waits = workers.map((node): FoundWait => ({ on: node, ...reasonOn(node) }));
    for (const one of [blockers, reworded(blockers)])
      expect(mergeBlockersByReason(facts, one).map(({ node, others }) => [node, others])).toEqual([
        ['worker-1', 11],
        ['worker-13', undefined],
        ['worker-14', undefined],
      ]);
    for (const one of [waits, reworded(waits)]) expect(mergeWaitsByReason(facts, one)).toHaveLength(3);
  });

  test('of failed steps are merged only if the errors are the same', () => {
    const setAside = workers.map((node, index) => ({
      step: 'prepare-nodes' as const,
      node,
      code: 'PreflightFailed' as const,
      because: `${node}: ${index < 12 ? 'swap is on' : 'a port is in use'}`,
    }));
    expect(decide({ ...facts, setAside }).blockers.map(({ others }) => others)).toEqual([11, undefined, undefined]);
  });

  test('are shown by `why` for the node that causes them, in any wording', () => {
    const broken = all(
      outdated('kube-proxy', 'cp-1', 'cp-2', 'cp-3', 'worker-2', 'worker-3'),
      crashLooping('kube-proxy', 'worker-1'),
    )(converged());
    const failed = [{ step: 'run kube-proxy on worker-1', message: 'it crashed', nodes: ['worker-1'] }];
    const report = { blockers: decide(broken).blockers, failed };
    const asIn020 = {
      blockers: report.blockers.map(({ nodes: _nodes, ...blocker }) => blocker),
      failed: failed.map(({ nodes: _nodes, ...step }) => step),
    };
    const view = viewCluster({ ...broken, revision: 1 });
    for (const one of [report, reworded(report), asIn020]) {
      const shown = ['worker-1', 'worker-2'].map((node) => explanationOf(node, view, one));
      expect(shown.map((why) => [why.blockers.length, why.failed.length])).toEqual([
        [6, 1],
        [1, 0],
      ]);
    }
  });
});

test('a new image waits for an API server that can’t be observed, however its drift is worded', () => {
  const upgrade = factsForUpgrade();
  const settled = { ...converged(upgrade.declaration), compare: () => undefined };
  const facts = unreachable('cp-3')(settled);
  const isHeld = (from: Facts, drift: string) => {
    const [kubelet] = placements(from, 'kubelet', [requireDeclaredNode(from, 'worker-1')]);
    return untilApiServersAreDone(facts)({ ...kubelet!, drift }) !== undefined;
  };
  expect([isHeld(upgrade, 'other words'), isHeld(facts, 'image: only in words')]).toEqual([true, false]);
});

test('the note on a departed node is found by the node', () => {
  const facts = converged();
  const node = { ...requireDeclaredNode(facts, 'worker-1'), name: 'old' };
  facts.observation.departing = {
    old: { node, seen: { state: 'unreachable', code: 'NodeUnreachable', because: 'off' } },
  };
  expect(decide(facts).notes).toEqual([noteOnDeparted(facts, 'old')]);
  expect(noteOnDeparted(facts, 'worker-1')).toBeUndefined();
});

describe('a failed step is notified once', () => {
  const untyped = { step: 'run kubelet on w-1: args changed', code: 'NotHealthy', message: 'it is not healthy' };
  const typed: FailedStep = { ...untyped, kind: 'run-component', component: 'kubelet', nodes: ['w-1'] };
  const report: OperationReport = {
    outcome: 'failed',
    rounds: 1,
    done: [],
    failed: [],
    blockers: [],
    waits: [],
    revision: 1,
    epoch: 1,
  };

  test.each<[string, FailedStep[], number[]]>([
    ['in any wording', [typed, reworded(typed)], [1, 0]],
    ['across an upgrade from 0.2.0', [untyped, typed, reworded(typed)], [1, 0, 0]],
    ['for each node', [typed, { ...typed, nodes: ['w-2'] }], [1, 1]],
  ])('%s', (_, failures, counts) => {
    let sentKeys = {};
    const sent = failures.map((failure) => {
      const { news, told } = unsentNotifications(notificationsOf('prod', { ...report, failed: [failure] }), sentKeys);
      sentKeys = told;
      return news.length;
    });
    expect(sent).toEqual(counts);
  });

  test('under the key that 0.2.0 has stored, if 0.2.0 has reported it', () => {
    const notifications = notificationsOf('prod', { ...report, failed: [untyped] });
    expect(unsentNotifications(notifications, { failed: ['run kubelet on w-1 NotHealthy'] }).news).toEqual([]);
  });
});
