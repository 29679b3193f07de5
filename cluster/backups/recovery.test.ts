import { expect, test } from 'vitest';
import { mayRecoverFrom, type Survivor } from './recovery.ts';

const [behind, ahead]: Survivor[] = [
  { node: 'cp-1', data: 'there', raftIndex: '998', revision: '900' },
  { node: 'cp-2', data: 'there', raftIndex: '1003', revision: '904' },
];
const [emptied, unreachable, restarted, stopped]: Survivor[] = [
  { node: 'cp-3', data: 'gone' },
  { node: 'cp-4', data: 'unknown', because: 'no answer in 10 s' },
  { node: 'cp-5', data: 'there', process: 'runs' },
  { node: 'cp-6', data: 'there', process: 'stopped' },
];

test.each([
  ['the member with the highest reported raft index', 'cp-2', [behind, ahead, emptied, unreachable, restarted]],
  ['a restarted member, if no other member reports its raft index', 'cp-5', [emptied, restarted]],
])('etcd may be recovered from the data of %s', (_, from, survivors) => {
  expect(mayRecoverFrom(from, survivors as Survivor[])).toEqual({ kind: 'allowed' });
});

test.each([
  ['cp-1', 'cp-2 is ahead: it has raft index 1003, and cp-1 has 998'],
  ['cp-5', 'cp-2 is ahead: it has raft index 1003, and cp-5 does not report its raft index'],
  ['cp-3', 'cp-3 has no data: its directory is missing or empty'],
  ['cp-4', "cp-4 can't be inspected: no answer in 10 s"],
  ['cp-6', 'etcd on cp-6 is stopped, so some writes may be only in its log; start it first: docker start etcd'],
  ['w-1', 'w-1 has no etcd member'],
])('W-11: recovery from the data of %s is refused', (from, because) => {
  const survivors = [behind, ahead, emptied, unreachable, restarted, stopped] as Survivor[];
  expect(mayRecoverFrom(from, survivors)).toEqual({ kind: 'refused', rule: 'W-11', because });
});
