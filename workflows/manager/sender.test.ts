import { expect, test } from 'vitest';
import { argsAttributedToSender, headersWithSender } from './sender.ts';

test.each([
  ['somebody else’s name', { cluster: 'a', by: 'bob' }, { cluster: 'a', by: 'alice' }],
  ['no name at all', { cluster: 'a' }, { cluster: 'a', by: 'alice' }],
  [
    'names in nested fields',
    { requestedBy: 'bob', planned: { by: 'bob', identity: { observed: { by: 'a digest' } } }, nodes: ['by'] },
    {
      requestedBy: 'alice',
      planned: { by: 'alice', identity: { observed: { by: 'a digest' } } },
      nodes: ['by'],
      by: 'alice',
    },
  ],
  [
    'state that only continue-as-new may carry over',
    { cluster: 'a', carried: { planned: { by: 'bob' } } },
    { cluster: 'a', by: 'alice' },
  ],
])('an input with %s is attributed to its sender', (_, input, expected) => {
  expect(argsAttributedToSender(headersWithSender({}, 'alice'), [input])).toEqual([expected]);
});

test('a sender header set by the client is overwritten', () => {
  const headers = headersWithSender(headersWithSender({}, 'bob'), 'alice');
  expect(argsAttributedToSender(headers, [{ by: 'bob' }])).toEqual([{ by: 'alice' }]);
});

test('without a gateway in front of Temporal, the name that the client gives is trusted', () => {
  const input = { requestedBy: 'bob' };
  expect(argsAttributedToSender({}, [input])[0]).toBe(input);
});
