import { expect, test } from 'vitest';
import { summaryOf } from './summaries.ts';

const many = Array.from({ length: 100 }, (_, index) => `csr-${index}`);

test.each([
  ['signRequests', { names: ['alice', 'bob'] }, 'answer CertificateSigningRequests: alice, bob'],
  ['signRequests', { names: many }, /^answer .{193}$/u],
  ['somethingNew', { node: 'cp-1' }, 'something new on cp-1'],
])('the activity %s has a readable summary', (activity, input, summary) => {
  expect(summaryOf(activity, { cluster: 'prod', ...input })).toEqual(
    typeof summary === 'string' ? summary : expect.stringMatching(summary),
  );
});
