import { describe, expect, test } from 'vitest';
import { checkHistory, tally } from './check.ts';
import type { Operation, Outcome, Violation } from './history.ts';

const write = (from: string, to: string, at: [number, number], outcome: Outcome = 'ok'): Operation => ({
  kind: 'write',
  object: 'r',
  from,
  to,
  begin: at[0],
  end: at[1],
  outcome,
});
const read = (value: string, at: [number, number]): Operation => ({
  kind: 'read',
  object: 'r',
  value,
  begin: at[0],
  end: at[1],
});
const append = (entry: string, at: [number, number], outcome: Outcome = 'ok'): Operation => ({
  kind: 'append',
  object: 'l',
  entry,
  begin: at[0],
  end: at[1],
  outcome,
});
const readLog = (entries: string, at: [number, number]): Operation => ({
  kind: 'log-read',
  object: 'l',
  entries: entries.split(''),
  begin: at[0],
  end: at[1],
});

const finalInterval: [number, number] = [1000, 1001];

describe('a register that is changed only by compare-and-swap', () => {
  test.each<[string, Operation[]]>([
    ['nothing but reads', [read('first', [0, 1]), read('first', finalInterval)]],
    ['one write after the other', [write('first', 'a', [0, 1]), write('a', 'b', [2, 3]), read('b', finalInterval)]],
    [
      'two concurrent writes, one of which is refused',
      [write('first', 'a', [0, 5]), write('first', 'b', [1, 4], 'failed'), read('a', finalInterval)],
    ],
    [
      'an unanswered write that took effect',
      [write('first', 'a', [0, 1], 'unknown'), write('a', 'b', [2, 3]), read('b', finalInterval)],
    ],
    [
      'an unanswered write that took effect much later',
      [write('first', 'a', [0, 1], 'unknown'), read('first', [5, 6]), read('a', finalInterval)],
    ],
    [
      'an unanswered write that never took effect',
      [write('first', 'a', [0, 1], 'unknown'), write('first', 'b', [2, 3]), read('b', finalInterval)],
    ],
    [
      'a read concurrent with a write sees the old or the new value',
      [write('first', 'a', [0, 5]), read('a', [1, 2]), read('first', [0, 1]), read('a', finalInterval)],
    ],
  ])('%s: no violation', (_, history) => {
    expect(checkHistory(history)).toEqual([]);
  });

  test.each<[string, Violation['kind'], Operation[]]>([
    ['an acknowledged write is gone', 'lost', [write('first', 'a', [0, 1]), read('first', finalInterval)]],
    [
      'an acknowledged write was overwritten by a write that had not seen it',
      'lost',
      [write('first', 'a', [0, 1]), write('first', 'b', [2, 3]), read('b', finalInterval)],
    ],
    [
      'a value that was read is gone',
      'lost',
      [write('first', 'a', [0, 1], 'unknown'), read('a', [2, 3]), read('first', finalInterval)],
    ],
    ['a refused write took effect', 'thin-air', [write('first', 'a', [0, 1], 'failed'), read('a', finalInterval)]],
    [
      'the register holds a value that was never written',
      'thin-air',
      [write('first', 'a', [0, 1]), read('z', finalInterval)],
    ],
    [
      'a read saw a value that was never written',
      'thin-air',
      [write('first', 'a', [0, 1]), read('z', [2, 3]), read('a', finalInterval)],
    ],
    [
      'a read misses an acknowledged write',
      'stale',
      [write('first', 'a', [0, 1]), read('first', [2, 3]), read('a', finalInterval)],
    ],
    [
      'a read sees an older state than an earlier read',
      'stale',
      [write('first', 'a', [0, 9]), read('a', [1, 2]), read('first', [3, 4]), read('a', finalInterval)],
    ],
    [
      'a write takes effect before it was requested',
      'stale',
      [write('first', 'a', [5, 6]), write('a', 'b', [0, 1]), read('b', finalInterval)],
    ],
  ])('%s: reported as %s', (_, kind, history) => {
    expect(checkHistory(history).map((found) => found.kind)).toContain(kind);
  });
});

describe('an append-only log', () => {
  test.each<[string, Operation[]]>([
    [
      'one append after the other',
      [append('a', [0, 1]), append('b', [2, 3]), readLog('a', [2, 3]), readLog('ab', finalInterval)],
    ],
    ['an unanswered append that took effect', [append('a', [0, 1], 'unknown'), readLog('a', finalInterval)]],
    ['an unanswered append that never took effect', [append('a', [0, 1], 'unknown'), readLog('', finalInterval)]],
    [
      'two concurrent appends may appear in any order',
      [append('a', [0, 5]), append('b', [1, 4]), readLog('ba', finalInterval)],
    ],
  ])('%s: no violation', (_, history) => {
    expect(checkHistory(history)).toEqual([]);
  });

  test.each<[string, Violation['kind'], Operation[]]>([
    ['an acknowledged entry is gone', 'lost', [append('a', [0, 1]), append('b', [2, 3]), readLog('b', finalInterval)]],
    [
      'an entry that was read is gone',
      'lost',
      [append('a', [0, 1], 'unknown'), readLog('a', [2, 3]), readLog('', finalInterval)],
    ],
    ['an entry appears twice', 'duplicate', [append('a', [0, 1]), readLog('aa', finalInterval)]],
    ['the log holds an entry that was never written', 'thin-air', [append('a', [0, 1]), readLog('az', finalInterval)]],
    ['a refused entry is in the log', 'thin-air', [append('a', [0, 1], 'failed'), readLog('a', finalInterval)]],
    [
      'a read misses an acknowledged entry',
      'stale',
      [append('a', [0, 1]), readLog('', [2, 3]), readLog('a', finalInterval)],
    ],
    [
      'a read sees an older state than an earlier read',
      'stale',
      [append('a', [0, 9]), readLog('a', [1, 2]), readLog('', [3, 4]), readLog('a', finalInterval)],
    ],
    [
      'entries are not in the order in which they were appended',
      'stale',
      [append('a', [0, 1]), append('b', [2, 3]), readLog('ba', finalInterval)],
    ],
  ])('%s: reported as %s', (_, kind, history) => {
    expect(checkHistory(history).map((found) => found.kind)).toContain(kind);
  });
});

test('the tally counts operations and finds the longest time without an acknowledged write', () => {
  const history = [
    write('first', 'a', [0, 10]),
    write('a', 'b', [0, 20], 'failed'),
    write('a', 'b', [20, 35]),
    read('b', finalInterval),
  ];
  expect(tally(history)).toEqual({ acknowledged: 2, refused: 1, unknown: 0, reads: 1, longestGap: 25 });
});
