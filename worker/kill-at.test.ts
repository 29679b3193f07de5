import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseKillAt, withKillAt } from './kill-at.ts';

describe('killing a worker before or after an activity, for tests', () => {
  test.each([
    ['addLearner:before:1', ['died']],
    ['addLearner:after:1', ['added', 'died']],
    ['addLearner:after:2', ['added', 'added', 'died']],
    ['addLearner:before:3', ['added', 'added']],
  ])('%s', async (text, wanted) => {
    const happened: string[] = [];
    const activities = {
      addLearner: async () => void happened.push('added'),
      promoteLearner: async () => undefined,
    };
    const die = async () => {
      happened.push('died');
      throw new Error('dead');
    };
    const wrapped = withKillAt(activities, parseKillAt(text), die);
    await wrapped.promoteLearner();
    for (let call = 0; call < 2; call++) await wrapped.addLearner().catch(() => undefined);
    expect(happened.slice(0, wanted.length)).toEqual(wanted);
    expect(happened.includes('died')).toBe(wanted.includes('died'));
  });

  test('the worker is not killed "after" a failed call, because that call has no result to lose', async () => {
    const happened: string[] = [];
    const addLearner = async () => {
      happened.push('called');
      if (happened.length === 1) throw new Error('not yet');
    };
    const die = async () => void happened.push('died');
    const wrapped = withKillAt({ addLearner }, parseKillAt('addLearner:after:1'), die);
    await expect(wrapped.addLearner()).rejects.toThrow('not yet');
    await wrapped.addLearner();
    expect(happened).toEqual(['called', 'called', 'died']);
  });

  test('each:FILE kills each successive worker at the next kill point that the file does not list yet', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'kill-at-'));
    const file = join(directory, 'deaths');
    writeFileSync(file, '');
    const happened: string[] = [];
    const activities = {
      addLearner: async () => void happened.push('added'),
      promoteLearner: async () => void happened.push('promoted'),
    };
    const die = async () => {
      throw new Error('dead');
    };
    for (let worker = 0; worker < 5; worker++) {
      const wrapped = withKillAt(activities, parseKillAt(`each:${file}`), die);
      await wrapped
        .addLearner()
        .then(wrapped.promoteLearner)
        .catch(() => happened.push('died'));
    }
    expect(readFileSync(file, 'utf8').trim().split('\n')).toEqual([
      'before addLearner',
      'after addLearner',
      'before promoteLearner',
      'after promoteLearner',
    ]);
    const [first, second, third, fourth] = [
      ['died'],
      ['added', 'died'],
      ['added', 'died'],
      ['added', 'promoted', 'died'],
    ];
    expect(happened).toEqual([first, second, third, fourth, ['added', 'promoted']].flat());
    rmSync(directory, { recursive: true });
  });

  test.each([
    ['addLearner:before:1', 'SIGKILL'],
    ['addLearner:before:1:frozen', 'SIGSTOP'],
  ])('%s uses the signal %s', (text, signal) => {
    expect(parseKillAt(text)).toMatchObject({ activity: 'addLearner', signal });
  });

  test.each([
    'addLearner',
    'each:somewhere',
    'addLearner:during:1',
    'addLearner:before:1:asleep',
    'addLearner:after:0',
    'a b:after:1',
  ])('%s is not a valid kill point', (text) => {
    expect(() => parseKillAt(text)).toThrow('must look like');
  });

  test('an unknown activity is an error', () => {
    expect(() => withKillAt({}, parseKillAt('nothing:after:1'))).toThrow('not an activity');
  });
});
