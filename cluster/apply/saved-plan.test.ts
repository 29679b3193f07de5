import { expect, test } from 'vitest';
import { changedSince, requireUnchanged, type PlanIdentity, type SavedPlan } from './saved-plan.ts';

const identity: PlanIdentity = {
  text: 'aa',
  steps: [{ title: 'run kubelet on w-1', fingerprint: '1' }],
  observed: { 'w-1': 'x', etcd: 'y' },
};
const saved: SavedPlan = {
  version: 1,
  cluster: 'prod',
  madeAt: '2026-01-01T00:00:00Z',
  revision: 4,
  declaration: 'name: prod',
  identity,
};

test.each<[string, number, Partial<PlanIdentity>, string[]]>([
  ['nothing has changed, so the plan may be applied', 4, {}, []],
  [
    'somebody applied a declaration in the meantime',
    5,
    {},
    [
      'somebody applied a declaration after this plan was saved: the plan is for revision 4, but the next revision is now 5',
    ],
  ],
  [
    'the text of the declaration differs',
    4,
    { text: 'bb' },
    ['the text of the declaration is not the one that was planned'],
  ],
  ['a step is no longer needed', 4, { steps: [] }, ['no longer wanted: run kubelet on w-1']],
  [
    'a new step is needed',
    4,
    { steps: [...identity.steps, { title: 'run rivers on w-2', fingerprint: '2' }] },
    ['new: run rivers on w-2'],
  ],
  [
    'a node changed',
    4,
    { observed: { 'w-1': 'z', etcd: 'y' } },
    ['the state of w-1 has changed since the plan was saved'],
  ],
  [
    'a node was added',
    4,
    { observed: { ...identity.observed, 'w-2': 'n' } },
    ['the state of w-2 has changed since the plan was saved'],
  ],
])('what has changed since the plan was made? %s', (_case, revision, change, lines) => {
  expect(changedSince(saved, { revision, identity: { ...identity, ...change } })).toEqual(lines);
});

test('an unchanged plan may run; a changed plan is refused with the differences', () => {
  expect(() => requireUnchanged(saved, { revision: 4, identity })).not.toThrow();
  const other = { ...identity, observed: { 'w-1': 'z', etcd: 'y' } };
  expect(() => requireUnchanged(saved, { revision: 4, identity: other })).toThrow('the state of w-1 has changed');
});
