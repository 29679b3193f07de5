import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { createContainer } from './container-calls.ts';
import { defaultDeadlines } from '../deadlines.ts';
import type { Engine } from './engine.ts';

/** A fake Docker engine that only creates containers. It records each request in `bodies`. */
function recordingEngine(bodies: Docker.ContainerCreateOptions[]): Engine {
  const docker = {
    createContainer: async (options: { _body: Docker.ContainerCreateOptions }) => (
      bodies.push(options._body),
      { id: '1' }
    ),
  };
  const attempt: Engine['attempt'] = async ({ use }) => ({
    state: 'answered',
    value: await use(docker as unknown as Docker, new AbortController().signal, {} as never),
  });
  const target = { cluster: 'demo', name: 'cp-1', address: '10.0.0.11', port: 22, user: 'cke' };
  const call = () => Promise.reject(new Error('this test does not expect engine.call'));
  return { target, deadlines: defaultDeadlines, attempt, call, close: () => undefined };
}

test('our containers set their own user namespace mode and log driver, regardless of the daemon’s defaults', async () => {
  const bodies: Docker.ContainerCreateOptions[] = [];
  await createContainer(recordingEngine(bodies), 'cke-preflight', { Image: 'a', HostConfig: { NetworkMode: 'host' } });
  expect(bodies).toEqual([
    {
      Image: 'a',
      HostConfig: {
        NetworkMode: 'host',
        UsernsMode: 'host',
        LogConfig: { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } },
      },
    },
  ]);
});
