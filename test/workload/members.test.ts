import { describe, expect, test } from 'vitest';
import { checkMembers, type MemberSample } from './members.ts';

/**
 * Builds one sample; samples are one second apart. Each letter of `text` is a member: `c` is a voter that runs and answers, `(c)` runs
 * but does not answer, `-c` is not running, and `[c]` is a learner. `excused` lists the members that the scenario itself took down.
 * `restarted` lists the members whose process has a new start time.
 */
function sample(text: string, { excused = '', restarted = '' } = {}): Omit<MemberSample, 'at'> {
  const parsed = [...text.matchAll(/(\(|-|\[)?([a-e])/gu)].map(([, marker = '', address = '']) => ({
    marker,
    address,
  }));
  const running = parsed.filter(({ marker }) => marker !== '-').map(({ address }) => address);
  return {
    members: parsed.map(({ marker, address }, index) => ({
      id: `${index}`,
      address,
      role: marker === '[' ? 'learner' : 'voter',
    })),
    runningSince: Object.fromEntries(
      running.map((address) => [address, restarted.includes(address) ? 'later' : 'first']),
    ),
    answering: parsed.flatMap(({ marker, address }) => (marker === '' ? [address] : [])),
    excused: excused.split(''),
  };
}

const violationsOf = (...samples: Omit<MemberSample, 'at'>[]) =>
  checkMembers(samples.map((one, index) => ({ ...one, at: index * 1000 })));

describe('the manager never takes more than one etcd member out of service', () => {
  test.each([
    ['all members are healthy', violationsOf(sample('abc'), sample('abc'))],
    [
      'one member is restarted',
      violationsOf(
        sample('abc'),
        sample('ab-c'),
        sample('ab(c)', { restarted: 'c' }),
        sample('abc', { restarted: 'c' }),
      ),
    ],
    [
      'one member has no power, and a learner joins',
      violationsOf(sample('abc'), sample('ab-c', { excused: 'c' }), sample('ab-c[d]', { excused: 'c' })),
    ],
    [
      'all members briefly stop answering on a busy machine',
      violationsOf(sample('abc'), sample('(a)(b)(c)'), sample('abc')),
    ],
    [
      'five voters, one without power, one restarted',
      violationsOf(sample('abcde'), sample('abc-d-e', { excused: 'e' })),
    ],
  ])('%s: no violation', (_, violations) => {
    expect(violations).toEqual([]);
  });

  test.each([
    ['two members are stopped', violationsOf(sample('abc'), sample('a-b-c')), /b and c are out/u],
    [
      'one member is stopped before another has recovered from its restart',
      violationsOf(sample('abcde'), sample('abcd(e)', { restarted: 'e' }), sample('abc-d(e)', { restarted: 'e' })),
      /d and e are out/u,
    ],
    [
      'one member is stopped while another has no power',
      violationsOf(sample('abc'), sample('a-b-c', { excused: 'c' })),
      /b is out, and 1 of 3/u,
    ],
    [
      'two members do not answer for a long time',
      violationsOf(sample('abc'), ...Array<ReturnType<typeof sample>>(9).fill(sample('a(b)(c)'))),
      /b and c are out/u,
    ],
    ['two members on one machine', violationsOf(sample('abcc')), /two members at one address/u],
  ])('%s: reported as a violation', (_, violations, pattern) => {
    expect(violations.join('; ')).toMatch(pattern);
  });
});
