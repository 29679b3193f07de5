import { expect } from 'vitest';
import { declaredNames } from '../declaration.ts';
import { fromJson } from '../json.ts';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { busybox, echoContainer, isReady, pod, selecting, sleepContainer, template } from './pods.ts';

const containersWithColour = (value: string) => [echoContainer({ env: [{ name: 'COLOUR', value }] })];

const namesOf = async (place: CheckNamespace, app: string): Promise<string[]> =>
  (await place.list('Pod', `app=${app}`)).map(({ metadata }) => metadata?.name ?? '').sort();

/** Waits until exactly `count` pods exist, all Ready. Lists the pods, because a controller's status may still count old pods. */
const untilPods = (place: CheckNamespace, app: string, count: number) =>
  until(
    `${count} pods of ${app}, all Ready`,
    async () => {
      const pods = await place.list('Pod', `app=${app}`);
      return (pods.length === count && pods.every(isReady)) || undefined;
    },
    patience,
  );

const untilRolledOut = (place: CheckNamespace, name: string, replicas: number) =>
  place.untilIs(
    'Deployment',
    name,
    'rolled out',
    ({ metadata, status }) =>
      [status?.replicas, status?.updatedReplicas, status?.availableReplicas].every((count) => count === replicas) &&
      status?.observedGeneration === metadata?.generation,
  );

/**
 * Watches the namespace's pods from before `act` until a pod is added, and returns the types of the events in order. Polling could miss
 * a short overlap of two pods; a watch delivers every change.
 */
async function podEventsUntilAdded(place: CheckNamespace, act: () => Promise<unknown>): Promise<string[]> {
  const path = `/api/v1/namespaces/${place.namespace}/pods`;
  const { metadata } = await place.api.json<{ metadata: { resourceVersion: string } }>({ path });
  const typesOf = (text: string) =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => fromJson<{ type: string }>(line).type);
  const watching = place.api.ask({
    path: `${path}?watch=true&resourceVersion=${metadata.resourceVersion}&timeoutSeconds=${patience.seconds}`,
    enough: (text) => typesOf(text).includes('ADDED'),
  });
  const [{ text }] = await Promise.all([watching, act()]);
  return typesOf(text);
}

export const workloads: Check[] = [
  {
    what: 'a Deployment rolls a change out and back without dropping below its required availability',
    run: async (place) => {
      const strategy = { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
      const spec = {
        replicas: 2,
        strategy,
        selector: selecting('web'),
        template: template('web', containersWithColour('red')),
      };
      await place.create('Deployment', 'web', { spec });
      await untilRolledOut(place, 'web', 2);
      const before = await place.list('ReplicaSet');
      for (const value of ['blue', 'red']) {
        await place.patch('Deployment', 'web', {
          spec: { template: { spec: { containers: containersWithColour(value) } } },
        });
        const least = await leastAvailable(place, 'web', 2);
        expect(least, 'available while it rolls').toBeGreaterThanOrEqual(2);
      }
      const sets = await place.list('ReplicaSet');
      expect(sets).toHaveLength(2);
      const again = sets.find(({ spec: is }) => is?.replicas === 2)?.metadata?.name;
      expect(again, 'the first ReplicaSet').toBe(before[0]?.metadata?.name);
    },
  },
  {
    what: 'a Recreate Deployment never runs old and new pods together, and reports a stuck rollout',
    run: async (place) => {
      const strategy = { type: 'Recreate' };
      const spec = {
        progressDeadlineSeconds: 4,
        strategy,
        selector: selecting('web'),
        template: template('web', [sleepContainer()]),
      };
      await place.create('Deployment', 'web', { spec });
      await untilRolledOut(place, 'web', 1);
      const bad = [sleepContainer({ image: 'cke.lab/nothing:1', imagePullPolicy: 'Never' })];
      const events = await podEventsUntilAdded(place, () =>
        place.patch('Deployment', 'web', { spec: { template: { spec: { containers: bad } } } }),
      );
      const order = events.filter((type) => type !== 'MODIFIED');
      expect(order, 'the old pod is deleted before the new pod is added').toEqual(['DELETED', 'ADDED']);
      // Also require the new pod: the deadline may already be exceeded while the old pod is terminating.
      const made = await place.untilIs(
        'Deployment',
        'web',
        'stuck with the new pod',
        ({ metadata, status }) =>
          status?.observedGeneration === metadata?.generation &&
          status?.updatedReplicas === 1 &&
          (status.conditions ?? []).some(({ reason }) => reason === 'ProgressDeadlineExceeded'),
      );
      expect(made.status?.availableReplicas ?? 0).toBe(0);
      expect(await namesOf(place, 'web')).toHaveLength(1);
    },
  },
  {
    what: 'a Deployment is scaled through its scale subresource, and rolls nothing out while paused',
    run: async (place) => {
      await place.create('Deployment', 'web', {
        spec: { replicas: 1, selector: selecting('web'), template: template('web', [sleepContainer()]) },
      });
      await place.api.json({
        method: 'PATCH',
        path: `/apis/apps/v1/namespaces/${place.namespace}/deployments/web/scale`,
        body: { spec: { replicas: 2 } },
        contentType: 'application/merge-patch+json',
      });
      await untilRolledOut(place, 'web', 2);
      const labels = { app: 'web', changed: 'yes' };
      await place.patch('Deployment', 'web', { spec: { paused: true, template: { metadata: { labels } } } });
      await place.untilIs(
        'Deployment',
        'web',
        'seen',
        ({ metadata, status }) => status?.observedGeneration === metadata?.generation,
      );
      expect(await place.list('ReplicaSet')).toHaveLength(1);
    },
  },
  {
    what: 'a ReplicaSet adopts a matching pod, and releases and replaces it when it no longer matches',
    run: async (place) => {
      // A controller that has not seen this pod yet creates a second pod, then deletes one of the two. The higher deletion cost protects
      // this pod.
      const annotations = { 'controller.kubernetes.io/pod-deletion-cost': '1' };
      await place.create('Pod', 'first', {
        metadata: { labels: { app: 'set' }, annotations },
        spec: pod([sleepContainer()]),
      });
      await place.untilIs('Pod', 'first', 'Ready', isReady);
      await place.create('ReplicaSet', 'set', {
        spec: { replicas: 1, selector: selecting('set'), template: template('set', [sleepContainer()]) },
      });
      await place.untilIs(
        'Pod',
        'first',
        'adopted',
        ({ metadata }) => metadata?.ownerReferences?.[0]?.kind === 'ReplicaSet',
      );
      await place.patch('Pod', 'first', { metadata: { labels: { app: 'free' } } });
      await place.untilIs('Pod', 'first', 'released', ({ metadata }) => metadata?.ownerReferences === undefined);
      await untilPods(place, 'set', 1);
    },
  },
  {
    what: 'a ReplicationController runs its pod',
    run: async (place) => {
      await place.create('ReplicationController', 'old', {
        spec: { replicas: 1, selector: { app: 'old' }, template: template('old', [sleepContainer()]) },
      });
      await place.untilIs('ReplicationController', 'old', 'ready', ({ status }) => status?.readyReplicas === 1);
    },
  },
  {
    what: 'a StatefulSet creates its pods in order, keeps their names, and updates the highest ordinals first',
    run: async (place) => {
      await place.create('StatefulSet', 'db', {
        spec: {
          serviceName: 'db',
          replicas: 2,
          selector: selecting('db'),
          template: template('db', containersWithColour('red')),
        },
      });
      const ready = (count: number) =>
        place.untilIs('StatefulSet', 'db', `${count} ready`, ({ status }) => status?.readyReplicas === count);
      await ready(2);
      const [first, second] = await place.list('Pod', 'app=db');
      const started = (made: typeof first) => String(made?.metadata?.creationTimestamp);
      expect([first?.metadata?.name, second?.metadata?.name]).toEqual(['db-0', 'db-1']);
      expect(started(first) <= started(second)).toBe(true);
      await place.remove('Pod', 'db-1');
      const uid = second?.metadata?.uid;
      await until('db-1 again', async () => (await isRecreatedAndReady(place, 'db-1', uid)) || undefined, patience);
      const rollingUpdate = { partition: 1 };
      await place.patch('StatefulSet', 'db', {
        spec: { updateStrategy: { rollingUpdate }, template: { spec: { containers: containersWithColour('blue') } } },
      });
      const spec = async (name: string) => (await place.read('Pod', name)).spec?.containers[0]?.env?.[0]?.value;
      await until('the last one is updated', async () => (await spec('db-1')) === 'blue' || undefined, patience);
      expect(await spec('db-0')).toBe('red');
      await place.untilIs(
        'StatefulSet',
        'db',
        'updated down to the partition',
        ({ status }) => status?.updatedReplicas === 1 && status.readyReplicas === 2,
      );
      expect(await spec('db-0')).toBe('red');
    },
  },
  {
    what: 'a DaemonSet runs one pod on every node, or only on the selected nodes, and updates its pods',
    run: async (place) => {
      const tolerations = [{ operator: 'Exists' }];
      await place.create('DaemonSet', 'all', {
        spec: { selector: selecting('all'), template: template('all', [sleepContainer()], { tolerations }) },
      });
      const onNodes = async () => (await place.list('Pod', 'app=all')).map(({ spec }) => spec?.nodeName ?? '').sort();
      await place.untilIs(
        'DaemonSet',
        'all',
        'everywhere',
        ({ status }) => status?.numberReady === declaredNames.length,
      );
      expect(await onNodes()).toEqual([...declaredNames].sort());
      const nodeSelector = { 'kubernetes.io/hostname': declaredNames[4] };
      await place.patch('DaemonSet', 'all', { spec: { template: { spec: { nodeSelector } } } });
      await place.untilIs(
        'DaemonSet',
        'all',
        'on one node',
        ({ metadata, status }) =>
          status?.observedGeneration === metadata?.generation &&
          status?.desiredNumberScheduled === 1 &&
          status.updatedNumberScheduled === 1 &&
          status.numberReady === 1,
      );
      const alone = async () => (await onNodes()).join() === declaredNames[4] || undefined;
      await until('the others are gone', alone, patience);
    },
  },
  {
    what: 'a PodDisruptionBudget refuses an eviction that would violate it, and allows the eviction once relaxed',
    run: async (place) => {
      await place.create('Deployment', 'web', {
        spec: { replicas: 2, selector: selecting('web'), template: template('web', [sleepContainer()]) },
      });
      await place.create('PodDisruptionBudget', 'web', { spec: { minAvailable: 2, selector: selecting('web') } });
      await untilRolledOut(place, 'web', 2);
      await place.untilIs('PodDisruptionBudget', 'web', 'counted', ({ status }) => status?.currentHealthy === 2);
      const [name = ''] = await namesOf(place, 'web');
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: place.namespace } };
      const evict = () => place.post('Pod', name, 'eviction', eviction);
      await expect(evict()).rejects.toMatchObject({ status: 429 });
      await place.patch('PodDisruptionBudget', 'web', { spec: { minAvailable: 1 } });
      await place.untilIs('PodDisruptionBudget', 'web', 'allows', ({ status }) => status?.disruptionsAllowed === 1);
      await evict();
      await until('evicted', () => place.gone('Pod', name), patience);
      await untilPods(place, 'web', 2);
    },
  },
  {
    what: 'kubectl set env, rollout undo and scale work on a Deployment',
    run: async (place) => {
      const done = async (...args: string[]) => {
        const said = await place.kubectl(...args);
        expect(said.code, said.stderr).toBe(0);
        return said.stdout;
      };
      await done('create', 'deployment', 'web', `--image=${busybox}`, '--', 'sleep', '1000000');
      await done('rollout', 'status', 'deployment/web', `--timeout=${patience.seconds}s`);
      await done('set', 'env', 'deployment/web', 'COLOUR=blue');
      // There is nothing to undo until the controller has created the ReplicaSet of the second revision.
      await untilRolledOut(place, 'web', 1);
      await done('rollout', 'undo', 'deployment/web');
      await untilRolledOut(place, 'web', 1);
      expect(await done('rollout', 'history', 'deployment/web')).toMatch(/^3\s/mu);
      await done('scale', 'deployment/web', '--replicas=0');
      await untilPods(place, 'web', 0);
    },
  },
];

/** Waits for the rollout, and returns the lowest number of available pods seen meanwhile. */
async function leastAvailable(place: CheckNamespace, name: string, replicas: number): Promise<number> {
  let least = replicas;
  await place.untilIs('Deployment', name, 'rolled out', ({ metadata, status }) => {
    least = Math.min(least, status?.availableReplicas ?? 0);
    return (
      status?.observedGeneration === metadata?.generation &&
      status?.updatedReplicas === replicas &&
      status?.replicas === replicas
    );
  });
  return least;
}

async function isRecreatedAndReady(
  place: CheckNamespace,
  name: string,
  formerUid: string | undefined,
): Promise<boolean> {
  const made = await place.read('Pod', name);
  return made.metadata?.uid !== formerUid && isReady(made);
}
