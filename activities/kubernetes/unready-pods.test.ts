import type { V1ContainerState, V1ContainerStatus } from '@kubernetes/client-node';
import { describe, expect, test } from 'vitest';
import type { UnreadyPod } from '../../cluster/resources/built-in/pod-health.ts';
import type { AsJson, Event, Pod } from './core.ts';
import {
  unreadyDaemonPods,
  explainStart,
  explainUnreadyPod,
  mostRelevantPod,
  missingPodFromEvents,
} from './unready-pods.ts';

const created = '2026-01-01T00:00:00Z';
const unreadySince = '2026-01-01T01:00:00Z';

function podWith(state: AsJson<V1ContainerState>, lastState: AsJson<V1ContainerState> = {}): Pod {
  const container = { name: 'coredns', ready: false, state, lastState } as AsJson<V1ContainerStatus>;
  return {
    metadata: { name: 'cluster-dns-1', creationTimestamp: created },
    spec: { nodeName: 'worker-1', containers: [] },
    status: {
      conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: unreadySince }],
      containerStatuses: [container],
    },
  };
}

const startError = { exitCode: 128, reason: 'StartError', message: 'exec: "/coredns": operation not permitted' };

test.each<[string, AsJson<V1ContainerState>, AsJson<V1ContainerState>, string, string]>([
  ['is being created', { waiting: { reason: 'ContainerCreating' } }, {}, 'creating', 'its container is being created'],
  ['has ended with a long log', { terminated: { exitCode: 1, message: 'first\nlast\n' } }, {}, 'crashing', 'last'],
  ['has no image', { waiting: { reason: 'ErrImagePull', message: 'not found' } }, {}, 'pulling', 'not found'],
  [
    'can’t be executed',
    { waiting: { reason: 'CrashLoopBackOff', message: 'back-off 5m0s' } },
    { terminated: startError },
    'crashing',
    startError.message,
  ],
  [
    'exits without a message',
    { waiting: { reason: 'CrashLoopBackOff' } },
    { terminated: { exitCode: 1 } },
    'crashing',
    'its container ended with exit code 1',
  ],
  ['can’t be created', { waiting: { reason: 'CreateContainerError', message: 'no x' } }, {}, 'crashing', 'no x'],
  ['is not ready', { running: {} }, {}, 'running', 'its container runs and is not ready'],
])(
  'an unready pod reports the state and reason of a container that %s',
  (_, currentState, lastState, state, because) => {
    const since = new Date(unreadySince).toISOString();
    expect(explainUnreadyPod(podWith(currentState, lastState))).toEqual({
      name: 'cluster-dns-1',
      node: 'worker-1',
      since,
      state,
      because,
    });
  },
);

test('an unscheduled pod reports the scheduler’s reason', () => {
  const message = '0/3 nodes are available: 3 Insufficient cpu.';
  const pod: Pod = {
    metadata: { name: 'cluster-dns-1', creationTimestamp: created },
    status: { conditions: [{ type: 'PodScheduled', status: 'False', message }] },
  };
  expect(explainUnreadyPod(pod)).toEqual({
    name: 'cluster-dns-1',
    since: new Date(created).toISOString(),
    state: 'unscheduled',
    because: message,
  });
});

test('among several unready pods, the reason is taken from the newest scheduled pod', () => {
  const pod = (name: string, minute: number, state: UnreadyPod['state']): UnreadyPod => ({
    name,
    since: `2026-01-01T00:0${minute}:00Z`,
    state,
    because: '',
  });
  const unscheduled = pod('c', 3, 'unscheduled');
  expect(mostRelevantPod([pod('a', 1, 'crashing'), pod('b', 2, 'creating'), unscheduled])?.name).toBe('b');
  expect(mostRelevantPod([unscheduled])?.name).toBe('c');
  expect(mostRelevantPod([])).toBeUndefined();
});

describe('finding DNS cache pods that should be ready but are not', () => {
  const cachePod = (name: string, nodeName: string | undefined, status: 'True' | 'False'): Pod => ({
    metadata: { name },
    spec: { ...(nodeName !== undefined && { nodeName }), containers: [] },
    status: { conditions: [{ type: 'Ready', status }] },
  });
  const unreadyNames = (pods: Pod[], readyNodes: string[]) =>
    unreadyDaemonPods(pods, readyNodes)?.map(({ metadata }) => metadata?.name);
  const readyPod = cachePod('a', 'cp-1', 'True');
  const unreadyPod = cachePod('b', 'worker-1', 'False');

  test('an unready pod on a Ready node counts', () =>
    expect(unreadyNames([readyPod, unreadyPod], ['cp-1', 'worker-1'])).toEqual(['b']));
  test('a pod on a node that is down does not count', () =>
    expect(unreadyNames([readyPod, unreadyPod], ['cp-1'])).toBeUndefined());
  test('a new pod does not count while its node has a ready pod', () =>
    expect(unreadyNames([readyPod, cachePod('next', 'cp-1', 'False')], ['cp-1'])).toBeUndefined());
  test('a pod that can’t be scheduled counts', () =>
    expect(unreadyNames([readyPod, cachePod('c', undefined, 'False')], ['cp-1', 'worker-1'])).toEqual(['c']));
  test('a Ready node without a cache pod yields an empty list; only undefined means healthy', () =>
    expect(unreadyNames([readyPod], ['cp-1', 'worker-1'])).toEqual([]));
});

test('a pod that can’t be created is reported as missing, with the time of its first event and the message of its last', () => {
  const event = (name: string, minute: number, message: string): Event => ({
    metadata: { creationTimestamp: `2026-01-01T00:0${minute}:00Z` },
    involvedObject: { name },
    message,
  });
  const events = [event('cluster-dns-5d9', 4, 'quota'), event('cluster-dns-5d9', 2, 'webhook'), event('web', 1, 'x')];
  const now = new Date('2026-01-01T01:00:00Z');
  const missing = { name: 'cluster-dns', state: 'missing' };
  expect(missingPodFromEvents('cluster-dns', events, now)).toEqual({
    ...missing,
    since: '2026-01-01T00:02:00.000Z',
    because: 'quota',
  });
  expect(missingPodFromEvents('cluster-dns', [], now)).toMatchObject({ ...missing, since: now.toISOString() });
});

test('an init container that fails explains its pod', () => {
  const pod = podWith({ waiting: { reason: 'PodInitializing' } });
  const failing =
    podWith({ waiting: { reason: 'ErrImagePull', message: 'not found' } }).status?.containerStatuses ?? [];
  expect(explainUnreadyPod({ ...pod, status: { ...pod.status, initContainerStatuses: failing } })).toMatchObject({
    state: 'pulling',
    because: 'not found',
  });
});

describe('a pod that is being created', () => {
  const pod = explainUnreadyPod(podWith({ waiting: { reason: 'ContainerCreating' } }));
  const event = (type: string, reason: string, lastTimestamp: string): Event => ({
    metadata: {},
    involvedObject: {},
    type,
    reason,
    message: reason,
    lastTimestamp,
  });

  test('is downloading if the pull is its last event, whatever failed before', () => {
    const events = [event('Normal', 'Pulling', unreadySince), event('Warning', 'FailedCreatePodSandBox', created)];
    expect(explainStart(pod, events)).toMatchObject({ state: 'downloading' });
  });

  test('counts its time from its last progress, and forgets the warnings before that', () => {
    const pulled = '2026-01-01T01:04:00.000Z';
    const events = [event('Warning', 'FailedMount', unreadySince), event('Normal', 'Pulled', pulled)];
    expect(explainStart(pod, events)).toEqual({ ...pod, since: pulled });
  });

  test('makes no progress by starting its container again and again', () => {
    const again = { ...event('Normal', 'Started', '2026-01-01T02:00:00Z'), firstTimestamp: created };
    expect(explainStart({ ...pod, state: 'running' }, [again])).toMatchObject({ since: pod.since });
  });

  test('is otherwise explained by its last warning', () => {
    const events = [event('Normal', 'SandboxChanged', unreadySince), event('Warning', 'FailedMount', created)];
    expect(explainStart(pod, events)).toMatchObject({ state: 'creating', because: 'FailedMount' });
  });
});
