import { expect, test } from 'vitest';
import type { OperationReport } from '../cluster/plan.ts';
import { recordFinishedOperation, withWatchedSteps } from './follow.ts';

const report = (done: string[]): OperationReport => ({
  outcome: 'converged',
  rounds: 1,
  done,
  failed: [],
  blockers: [],
  waits: [],
  revision: 2,
  epoch: 9,
});
const ended = (lastFinishedAt: string, done: string[]) => ({ lastFinishedAt, lastReport: report(done) });

test.each<[string, Parameters<typeof recordFinishedOperation>[1][], string[]]>([
  ['the cluster’s first operation is included', [{}, {}, ended('t1', ['bootstrap etcd'])], ['bootstrap etcd']],
  [
    'an operation that ended before the request is left out',
    [ended('t1', ['old']), ended('t1', ['old']), ended('t2', ['new'])],
    ['new'],
  ],
  [
    'an earlier operation that the new declaration triggered is included',
    [ended('t1', []), ended('t2', ['a']), ended('t3', ['b'])],
    ['a', 'b'],
  ],
  [
    'the work is included even if a quick operation without work followed it',
    [ended('t1', []), { ...ended('t3', []), lastWork: { finishedAt: 't2', done: ['a'] } }],
    ['a'],
  ],
  [
    'work from before the request is left out',
    ['t2', 't3'].map((at) => ({ ...ended(at, []), lastWork: { finishedAt: 't1', done: ['old'] } })),
    [],
  ],
  ['work that finished before the first status query is included', [ended('t2', ['quick'])], ['quick']],
  [
    'work is included even if Temporal did not answer for a while',
    [ended('t1', []), undefined, ended('t2', ['a'])],
    ['a'],
  ],
])('steps reported after waiting: %s', (_, samples, done) => {
  const account = samples.reduce(recordFinishedOperation, {});
  const last = samples.at(-1)?.lastReport ?? report([]);
  expect(withWatchedSteps(account, last).done).toEqual(done);
});
