import { MockActivityEnvironment } from '@temporalio/testing';
import { DefaultLogger } from '@temporalio/worker';
import { expect, test } from 'vitest';
import type { Health } from '../../cluster/observation.ts';
import type { InspectedContainer } from '../nodes/docker/container-calls.ts';
import { awaitHealthyActivity } from './await-healthy.ts';

const mandate = { cluster: 'demo', revision: 1, epoch: 1, node: 'cp-1', component: 'kube-apiserver' } as const;

/** Runs `awaitHealthy`, with its timeout already expired, for an API server with this container state and health. */
function runAwaitHealthy(container: Partial<InspectedContainer> | undefined, health: Health): Promise<unknown> {
  const docker = {
    inspect: async () => container && { id: 'id', exitCode: 0, restarts: 0, ...container },
    logs: async () => ['unknown flag: --no-such'],
  };
  const deps = {
    nodeLookup: { declared: async () => ({ declaration: { name: 'demo' }, node: { address: '10.0.0.11' }, docker }) },
    credentials: { kubernetes: async () => ({}) },
    kubernetes: { probe: async () => health },
    patienceMilliseconds: -1,
  } as unknown as Parameters<typeof awaitHealthyActivity>[0];
  return new MockActivityEnvironment({}, { logger: new DefaultLogger('ERROR') }).run(
    awaitHealthyActivity(deps).awaitHealthy,
    mandate,
  );
}

const hooksPending: Health = { state: 'unhealthy', because: '/readyz answers 500: poststarthook/rbac/bootstrap-roles' };

test.each<[string, Partial<InspectedContainer>, Health]>([
  ['its post-start hooks are still running', { state: 'running' }, hooksPending],
  ['it does not answer yet', { state: 'running' }, { state: 'unknown', because: 'port 6443: no answer in time' }],
  ['Docker is restarting it', { state: 'restarting', restarts: 1, exitCode: 1 }, hooksPending],
])('a slow API server does not fail the step when %s', async (_, container, health) => {
  await expect(runAwaitHealthy(container, health)).resolves.toBeUndefined();
});

test.each<[string, Partial<InspectedContainer> | undefined, object]>([
  ['keeps crashing', { state: 'restarting', restarts: 3, exitCode: 1 }, { code: 'CrashLoop' }],
  ['has exited', { state: 'exited', exitCode: 1 }, { code: 'CrashLoop' }],
  ['could not be started', { state: 'created', startFailure: 'no such mount' }, { code: 'NotHealthy' }],
  ['is gone', undefined, { code: 'NotHealthy', message: 'kube-apiserver on cp-1 is not healthy: it is not there' }],
])('the step fails at once when the API server %s', async (_, container, complaint) => {
  await expect(runAwaitHealthy(container, hooksPending)).rejects.toMatchObject({ complaint });
});

test('the error has the last log line of a component that keeps crashing', async () => {
  const message = 'kube-apiserver on cp-1 keeps crashing (exit code 1); its last log line: unknown flag: --no-such';
  await expect(runAwaitHealthy({ state: 'exited', exitCode: 1 }, hooksPending)).rejects.toThrow(message);
});
