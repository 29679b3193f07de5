import { expect, test } from 'vitest';
import { readEvent } from './container-events.ts';

const dockerEvent = (action: string, attributes: Record<string, string>) => ({
  Type: 'container',
  Action: action,
  Actor: { ID: 'abc', Attributes: { image: 'x', ...attributes } },
  timeNano: 1_700_000_000_123_000_000,
});

test('a die event includes the container’s exit code', () => {
  expect(readEvent(dockerEvent('die', { name: 'etcd', exitCode: '137' }))).toEqual({
    action: 'die',
    container: 'etcd',
    id: 'abc',
    exitCode: 137,
    at: '2023-11-14T22:13:20.123Z',
  });
});

test('a user’s container is ignored even if its name starts with the name of one of our containers', () => {
  expect(readEvent(dockerEvent('die', { name: 'etcd-backup', exitCode: '1' }))).toBeUndefined();
});

test.each([dockerEvent('exec_start: sh', { name: 'etcd' }), dockerEvent('start', {}), {}, { Action: 'start' }])(
  'an unknown or incomplete event is ignored (%#)',
  (event) => {
    expect(readEvent(event)).toBeUndefined();
  },
);
