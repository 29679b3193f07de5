import { describe, expect, test } from 'vitest';
import { checkMembers, type MemberSample } from './members.ts';

/**
 * Builds one sample; samples are one second apart. `abc` are voters that run and answer, `(c)` runs but does not answer, `-c` is not
 * running, and `[c]` is a learner.
 */
function look(text: string, { excused = '', restarted = '' } = {}): Omit<MemberSample, 'at'> {
  const found = [...text.matchAll(/(\(|-|\[)?([a-e])/gu)].map(([, how = '', address = '']) => ({ how, address }));
  const running = found.filter(({ how }) => how !== '-').map(({ address }) => address);
  return {
    members: found.map(({ how, address }, index) => ({
      id: `${index}`,
      address,
      role: how === '[' ? 'learner' : 'voter',
    })),
    runningSince: Object.fromEntries(
      running.map((address) => [address, restarted.includes(address) ? 'later' : 'first']),
    ),
    answering: found.flatMap(({ how, address }) => (how === '' ? [address] : [])),
    excused: excused.split(''),
  };
}

const after = (...looks: Omit<MemberSample, 'at'>[]) =>
  checkMembers(looks.map((one, index) => ({ ...one, at: index * 1000 })));

describe('CKE never takes more than one etcd member out of service', () => {
  test.each([
    ['all members are healthy', after(look('abc'), look('abc'))],
    [
      'one member is restarted',
      after(look('abc'), look('ab-c'), look('ab(c)', { restarted: 'c' }), look('abc', { restarted: 'c' })),
    ],
    [
      'one member has no power, and a learner joins',
      after(look('abc'), look('ab-c', { excused: 'c' }), look('ab-c[d]', { excused: 'c' })),
    ],
    ['all members briefly stop answering on a busy machine', after(look('abc'), look('(a)(b)(c)'), look('abc'))],
    ['five voters, one without power, one restarted', after(look('abcde'), look('abc-d-e', { excused: 'e' }))],
  ])('%s: no violation', (_, found) => {
    expect(found).toEqual([]);
  });

  test.each([
    ['two members are stopped', after(look('abc'), look('a-b-c')), /b and c are out/u],
    [
      'one member is stopped before another has recovered from its restart',
      after(look('abcde'), look('abcd(e)', { restarted: 'e' }), look('abc-d(e)', { restarted: 'e' })),
      /d and e are out/u,
    ],
    [
      'one member is stopped while another has no power',
      after(look('abc'), look('a-b-c', { excused: 'c' })),
      /b is out, and 1 of 3/u,
    ],
    [
      'two members do not answer for a long time',
      after(look('abc'), ...Array<ReturnType<typeof look>>(9).fill(look('a(b)(c)'))),
      /b and c are out/u,
    ],
    ['two members on one machine', after(look('abcc')), /two members at one address/u],
  ])('%s: reported as a violation', (_, found, words) => {
    expect(found.join('; ')).toMatch(words);
  });
});
