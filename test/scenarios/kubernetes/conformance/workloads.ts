import { expect } from 'vitest';
import { declaredNames } from '../../support/declaration.ts';
import { fromJson } from '../../support/json.ts';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { busybox, echoContainer, isReady, pod, appSelector, sleepContainer, template } from './pods.ts';

const containersWithColour = (value: string) => [echoContainer({ env: [{ name: 'COLOUR', value }] })];

const podNamesOf = async (ns: CheckNamespace, app: string): Promise<string[]> =>
  (await ns.list('Pod', `app=${app}`)).map(({ metadata }) => metadata?.name ?? '').sort();

/** Waits until exactly `count` pods exist, all Ready. Lists the pods, because a controller's status may still count old pods. */
const untilPods = (ns: CheckNamespace, app: string, count: number) =>
  until(
    `${count} pods of ${app}, all Ready`,
    async () => {
      const pods = await ns.list('Pod', `app=${app}`);
      return (pods.length === count && pods.every(isReady)) || undefined;
    },
    waitOptions,
  );

const untilRolledOut = (ns: CheckNamespace, name: string, replicas: number) =>
  ns.untilIs(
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
async function podEventsUntilAdded(ns: CheckNamespace, act: () => Promise<unknown>): Promise<string[]> {
  const path = `/api/v1/namespaces/${ns.namespace}/pods`;
  const { metadata } = await ns.api.json<{ metadata: { resourceVersion: string } }>({ path });
  const typesOf = (text: string) =>
    text
      .split('\n')
      .slice(0, -1)
      .map((line) => fromJson<{ type: string }>(line).type);
  const watching = ns.api.request({
    path: `${path}?watch=true&resourceVersion=${metadata.resourceVersion}&timeoutSeconds=${waitOptions.seconds}`,
    stopWhen: (text) => typesOf(text).includes('ADDED'),
  });
  const [{ text }] = await Promise.all([watching, act()]);
  return typesOf(text);
}

export const workloads: Check[] = [
  {
    what: 'a Deployment rolls a change out and back without dropping below its required availability',
    run: async (ns) => {
      const strategy = { rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } };
      const spec = {
        replicas: 2,
        strategy,
        selector: appSelector('web'),
        template: template('web', containersWithColour('red')),
      };
      await ns.create('Deployment', 'web', { spec });
      await untilRolledOut(ns, 'web', 2);
      const before = await ns.list('ReplicaSet');
      for (const value of ['blue', 'red']) {
        await ns.patch('Deployment', 'web', {
          spec: { template: { spec: { containers: containersWithColour(value) } } },
        });
        const least = await leastAvailable(ns, 'web', 2);
        expect(least, 'fewest available pods during the rollout').toBeGreaterThanOrEqual(2);
      }
      const sets = await ns.list('ReplicaSet');
      expect(sets).toHaveLength(2);
      const activeSet = sets.find(({ spec: setSpec }) => setSpec?.replicas === 2)?.metadata?.name;
      expect(activeSet, 'the original ReplicaSet is active again').toBe(before[0]?.metadata?.name);
    },
  },
  {
    what: 'a Recreate Deployment never runs old and new pods together, and reports a stuck rollout',
    run: async (ns) => {
      const strategy = { type: 'Recreate' };
      const spec = {
        progressDeadlineSeconds: 4,
        strategy,
        selector: appSelector('web'),
        template: template('web', [sleepContainer()]),
      };
      await ns.create('Deployment', 'web', { spec });
      await untilRolledOut(ns, 'web', 1);
      const unstartableContainers = [sleepContainer({ image: 'cke.lab/nothing:1', imagePullPolicy: 'Never' })];
      const events = await podEventsUntilAdded(ns, () =>
        ns.patch('Deployment', 'web', { spec: { template: { spec: { containers: unstartableContainers } } } }),
      );
      const order = events.filter((type) => type !== 'MODIFIED');
      expect(order, 'the old pod is deleted before the new pod is added').toEqual(['DELETED', 'ADDED']);
      // Also wait until the new pod exists: the progress deadline may already pass while the old pod is terminating.
      const deployment = await ns.untilIs(
        'Deployment',
        'web',
        'stuck with the new pod',
        ({ metadata, status }) =>
          status?.observedGeneration === metadata?.generation &&
          status?.updatedReplicas === 1 &&
          (status.conditions ?? []).some(({ reason }) => reason === 'ProgressDeadlineExceeded'),
      );
      expect(deployment.status?.availableReplicas ?? 0).toBe(0);
      expect(await podNamesOf(ns, 'web')).toHaveLength(1);
    },
  },
  {
    what: 'a Deployment is scaled through its scale subresource, and rolls nothing out while paused',
    run: async (ns) => {
      await ns.create('Deployment', 'web', {
        spec: { replicas: 1, selector: appSelector('web'), template: template('web', [sleepContainer()]) },
      });
      await ns.api.json({
        method: 'PATCH',
        path: `/apis/apps/v1/namespaces/${ns.namespace}/deployments/web/scale`,
        body: { spec: { replicas: 2 } },
        contentType: 'application/merge-patch+json',
      });
      await untilRolledOut(ns, 'web', 2);
      const labels = { app: 'web', changed: 'yes' };
      await ns.patch('Deployment', 'web', { spec: { paused: true, template: { metadata: { labels } } } });
      await ns.untilIs(
        'Deployment',
        'web',
        'change seen by the controller',
        ({ metadata, status }) => status?.observedGeneration === metadata?.generation,
      );
      expect(await ns.list('ReplicaSet')).toHaveLength(1);
    },
  },
  {
    what: 'a ReplicaSet adopts a matching pod, and releases and replaces it when it no longer matches',
    run: async (ns) => {
      // If the controller has not seen this pod yet, it creates a second pod, and later deletes one of the two. The higher deletion cost
      // protects this pod.
      const annotations = { 'controller.kubernetes.io/pod-deletion-cost': '1' };
      await ns.create('Pod', 'first', {
        metadata: { labels: { app: 'set' }, annotations },
        spec: pod([sleepContainer()]),
      });
      await ns.untilIs('Pod', 'first', 'Ready', isReady);
      await ns.create('ReplicaSet', 'set', {
        spec: { replicas: 1, selector: appSelector('set'), template: template('set', [sleepContainer()]) },
      });
      await ns.untilIs(
        'Pod',
        'first',
        'adopted',
        ({ metadata }) => metadata?.ownerReferences?.[0]?.kind === 'ReplicaSet',
      );
      await ns.patch('Pod', 'first', { metadata: { labels: { app: 'free' } } });
      await ns.untilIs('Pod', 'first', 'released', ({ metadata }) => metadata?.ownerReferences === undefined);
      await untilPods(ns, 'set', 1);
    },
  },
  {
    what: 'a ReplicationController runs its pod',
    run: async (ns) => {
      await ns.create('ReplicationController', 'old', {
        spec: { replicas: 1, selector: { app: 'old' }, template: template('old', [sleepContainer()]) },
      });
      await ns.untilIs('ReplicationController', 'old', 'ready', ({ status }) => status?.readyReplicas === 1);
    },
  },
  {
    what: 'a StatefulSet creates its pods in order, keeps their names, and updates the highest ordinals first',
    run: async (ns) => {
      await ns.create('StatefulSet', 'db', {
        spec: {
          serviceName: 'db',
          replicas: 2,
          selector: appSelector('db'),
          template: template('db', containersWithColour('red')),
        },
      });
      const untilReadyReplicas = (count: number) =>
        ns.untilIs('StatefulSet', 'db', `${count} ready`, ({ status }) => status?.readyReplicas === count);
      await untilReadyReplicas(2);
      const [first, second] = await ns.list('Pod', 'app=db');
      const createdAt = (current: typeof first) => String(current?.metadata?.creationTimestamp);
      expect([first?.metadata?.name, second?.metadata?.name]).toEqual(['db-0', 'db-1']);
      expect(createdAt(first) <= createdAt(second)).toBe(true);
      await ns.remove('Pod', 'db-1');
      const uid = second?.metadata?.uid;
      await until(
        'db-1 is recreated and Ready',
        async () => (await isRecreatedAndReady(ns, 'db-1', uid)) || undefined,
        waitOptions,
      );
      const rollingUpdate = { partition: 1 };
      await ns.patch('StatefulSet', 'db', {
        spec: { updateStrategy: { rollingUpdate }, template: { spec: { containers: containersWithColour('blue') } } },
      });
      const colourOf = async (name: string) => (await ns.read('Pod', name)).spec?.containers[0]?.env?.[0]?.value;
      await until('db-1 is updated', async () => (await colourOf('db-1')) === 'blue' || undefined, waitOptions);
      expect(await colourOf('db-0')).toBe('red');
      await ns.untilIs(
        'StatefulSet',
        'db',
        'updated down to the partition',
        ({ status }) => status?.updatedReplicas === 1 && status.readyReplicas === 2,
      );
      expect(await colourOf('db-0')).toBe('red');
    },
  },
  {
    what: 'a DaemonSet runs one pod on every node, or only on the selected nodes, and updates its pods',
    run: async (ns) => {
      const tolerations = [{ operator: 'Exists' }];
      await ns.create('DaemonSet', 'all', {
        spec: { selector: appSelector('all'), template: template('all', [sleepContainer()], { tolerations }) },
      });
      const onNodes = async () => (await ns.list('Pod', 'app=all')).map(({ spec }) => spec?.nodeName ?? '').sort();
      await ns.untilIs('DaemonSet', 'all', 'everywhere', ({ status }) => status?.numberReady === declaredNames.length);
      expect(await onNodes()).toEqual([...declaredNames].sort());
      const nodeSelector = { 'kubernetes.io/hostname': declaredNames[4] };
      await ns.patch('DaemonSet', 'all', { spec: { template: { spec: { nodeSelector } } } });
      await ns.untilIs(
        'DaemonSet',
        'all',
        'on one node',
        ({ metadata, status }) =>
          status?.observedGeneration === metadata?.generation &&
          status?.desiredNumberScheduled === 1 &&
          status.updatedNumberScheduled === 1 &&
          status.numberReady === 1,
      );
      const onSelectedNodeOnly = async () => (await onNodes()).join() === declaredNames[4] || undefined;
      await until('the pods on other nodes are gone', onSelectedNodeOnly, waitOptions);
    },
  },
  {
    what: 'a PodDisruptionBudget refuses an eviction that would violate it, and allows the eviction once relaxed',
    run: async (ns) => {
      await ns.create('Deployment', 'web', {
        spec: { replicas: 2, selector: appSelector('web'), template: template('web', [sleepContainer()]) },
      });
      await ns.create('PodDisruptionBudget', 'web', { spec: { minAvailable: 2, selector: appSelector('web') } });
      await untilRolledOut(ns, 'web', 2);
      await ns.untilIs(
        'PodDisruptionBudget',
        'web',
        'counts 2 healthy pods',
        ({ status }) => status?.currentHealthy === 2,
      );
      const [name = ''] = await podNamesOf(ns, 'web');
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace: ns.namespace } };
      const evict = () => ns.post('Pod', name, 'eviction', eviction);
      await expect(evict()).rejects.toMatchObject({ status: 429 });
      await ns.patch('PodDisruptionBudget', 'web', { spec: { minAvailable: 1 } });
      await ns.untilIs(
        'PodDisruptionBudget',
        'web',
        'allows one disruption',
        ({ status }) => status?.disruptionsAllowed === 1,
      );
      await evict();
      await until('evicted', () => ns.gone('Pod', name), waitOptions);
      await untilPods(ns, 'web', 2);
    },
  },
  {
    what: 'kubectl set env, rollout undo and scale work on a Deployment',
    run: async (ns) => {
      const kubectl = async (...args: string[]) => {
        const result = await ns.kubectl(...args);
        expect(result.code, result.stderr).toBe(0);
        return result.stdout;
      };
      await kubectl('create', 'deployment', 'web', `--image=${busybox}`, '--', 'sleep', '1000000');
      await kubectl('rollout', 'status', 'deployment/web', `--timeout=${waitOptions.seconds}s`);
      await kubectl('set', 'env', 'deployment/web', 'COLOUR=blue');
      // There is nothing to undo until the controller has created the ReplicaSet of the second revision.
      await untilRolledOut(ns, 'web', 1);
      await kubectl('rollout', 'undo', 'deployment/web');
      await untilRolledOut(ns, 'web', 1);
      expect(await kubectl('rollout', 'history', 'deployment/web')).toMatch(/^3\s/mu);
      await kubectl('scale', 'deployment/web', '--replicas=0');
      await untilPods(ns, 'web', 0);
    },
  },
];

/** Waits for the rollout, and returns the lowest number of available pods seen meanwhile. */
async function leastAvailable(ns: CheckNamespace, name: string, replicas: number): Promise<number> {
  let least = replicas;
  await ns.untilIs('Deployment', name, 'rolled out', ({ metadata, status }) => {
    least = Math.min(least, status?.availableReplicas ?? 0);
    return (
      status?.observedGeneration === metadata?.generation &&
      status?.updatedReplicas === replicas &&
      status?.replicas === replicas
    );
  });
  return least;
}

async function isRecreatedAndReady(ns: CheckNamespace, name: string, formerUid: string | undefined): Promise<boolean> {
  const current = await ns.read('Pod', name);
  return current.metadata?.uid !== formerUid && isReady(current);
}
