import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { ChannelAgent } from '../docker/engine.ts';

test('inspecting the agent, which docker-modem does on every request, does not traverse its connections', () => {
  const agent = new ChannelAgent({ channels: 1, open: () => Promise.reject(new Error('not opened')) });
  expect(inspect({ agent }, { showHidden: true, depth: null })).toBe('{ agent: ChannelAgent }');
});
