import { expect, test } from 'vitest';
import type { OperationReport } from '../../cluster/plan.ts';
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
const finishedStatus = (lastFinishedAt: string, done: string[]) => ({ lastFinishedAt, lastReport: report(done) });

test.each<[string, Parameters<typeof recordFinishedOperation>[1][], string[]]>([
  ['the cluster’s first operation is included', [{}, {}, finishedStatus('t1', ['bootstrap etcd'])], ['bootstrap etcd']],
  [
    'an operation that ended before the request is left out',
    [finishedStatus('t1', ['old']), finishedStatus('t1', ['old']), finishedStatus('t2', ['new'])],
    ['new'],
  ],
  [
    'if a new declaration triggers an operation just before the requested one, both are included',
    [finishedStatus('t1', []), finishedStatus('t2', ['a']), finishedStatus('t3', ['b'])],
    ['a', 'b'],
  ],
  [
    'the steps of an operation are included even if a quick operation without steps followed it',
    [finishedStatus('t1', []), { ...finishedStatus('t3', []), lastWork: { finishedAt: 't2', done: ['a'] } }],
    ['a'],
  ],
  [
    'work from before the request is left out',
    ['t2', 't3'].map((at) => ({ ...finishedStatus(at, []), lastWork: { finishedAt: 't1', done: ['old'] } })),
    [],
  ],
  ['work that finished before the first status query is included', [finishedStatus('t2', ['quick'])], ['quick']],
  [
    'work is included even if Temporal did not answer for a while',
    [finishedStatus('t1', []), undefined, finishedStatus('t2', ['a'])],
    ['a'],
  ],
])('steps reported after waiting: %s', (_, samples, done) => {
  const history = samples.reduce(recordFinishedOperation, {});
  const last = samples.at(-1)?.lastReport ?? report([]);
  expect(withWatchedSteps(history, last).done).toEqual(done);
});
