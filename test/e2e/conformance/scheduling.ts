import { expect } from 'vitest';
import { declaredNames, workerNames } from '../declaration.ts';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { isReady, pod, startPod, sleepContainer, createUnschedulablePod } from './pods.ts';
import type { PodSpec } from './pods.ts';

const [here = '', there = ''] = workerNames;
const hostname = 'kubernetes.io/hostname';

const startPodAndGetNode = async (
  place: CheckNamespace,
  name: string,
  spec: Partial<PodSpec>,
  app = name,
): Promise<string> => (await startPod(place, name, pod([sleepContainer()], spec), { app })).spec?.nodeName ?? '';

const podAffinityTerm = (app: string) => ({ labelSelector: { matchLabels: { app } }, topologyKey: hostname });

const onNode = (...values: string[]) => ({ matchExpressions: [{ key: hostname, operator: 'In', values }] });

/** Gives a node two units of an extended resource that only this check uses. */
async function addExtendedResource(place: CheckNamespace, node: string, thing: string): Promise<void> {
  await place.api.json({
    method: 'PATCH',
    path: `/api/v1/nodes/${node}/status`,
    body: [{ op: 'add', path: `/status/capacity/${thing.replace('/', '~1')}`, value: '2' }],
    contentType: 'application/json-patch+json',
  });
  await place.untilIs('Node', node, 'offers the resource', ({ status }) => status?.allocatable?.[thing] === '2');
}

const removeExtendedResource = (place: CheckNamespace, node: string, thing: string) =>
  place.api.ask({
    method: 'PATCH',
    path: `/api/v1/nodes/${node}/status`,
    body: { status: { capacity: { [thing]: null }, allocatable: { [thing]: null } } },
    contentType: 'application/merge-patch+json',
  });

export const scheduling: Check[] = [
  {
    what: 'an unschedulable pod reports the reason, and is scheduled once a node matches',
    run: async (place) => {
      const label = `check.example.com/${place.namespace}`;
      await createUnschedulablePod(
        place,
        'picky',
        pod([sleepContainer()], { nodeSelector: { [label]: 'yes' } }),
        'affinity/selector',
      );
      await place.patch('Node', there, { metadata: { labels: { [label]: 'yes' } } });
      try {
        const made = await place.untilIs('Pod', 'picky', 'Ready', isReady);
        expect(made.spec?.nodeName).toBe(there);
      } finally {
        await place.patch('Node', there, { metadata: { labels: { [label]: null } } });
      }
    },
  },
  {
    what: 'a pod that requests more memory than any node has is reported as unschedulable',
    run: async (place) => {
      const resources = { requests: { memory: '900Gi' } };
      await createUnschedulablePod(place, 'huge', pod([sleepContainer({ resources })]), 'Insufficient memory');
    },
  },
  {
    what: 'required and preferred node affinity decide where a pod is scheduled',
    run: async (place) => {
      const required = { nodeSelectorTerms: [onNode(here, there)] };
      const preferred = [{ weight: 100, preference: onNode(there) }];
      const nodeAffinity = {
        requiredDuringSchedulingIgnoredDuringExecution: required,
        preferredDuringSchedulingIgnoredDuringExecution: preferred,
      };
      expect(await startPodAndGetNode(place, 'fond', { affinity: { nodeAffinity } })).toBe(there);
    },
  },
  {
    what: 'affinity between pods brings them together, anti-affinity keeps them apart',
    run: async (place) => {
      const first = await startPodAndGetNode(place, 'first', {});
      const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [podAffinityTerm('first')] };
      const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [podAffinityTerm('first')] };
      const [close, away] = await Promise.all([
        startPodAndGetNode(place, 'close', { affinity: { podAffinity } }),
        startPodAndGetNode(place, 'away', { affinity: { podAntiAffinity } }),
      ]);
      expect(close).toBe(first);
      expect(away).not.toBe(first);
    },
  },
  {
    what: 'topology spread: no node gets a second pod before every node has one',
    run: async (place) => {
      const spread = {
        maxSkew: 1,
        topologyKey: hostname,
        whenUnsatisfiable: 'DoNotSchedule',
        nodeTaintsPolicy: 'Ignore',
      };
      const topologySpreadConstraints = [{ ...spread, labelSelector: { matchLabels: { app: 'spread' } } }];
      const on: string[] = [];
      for (const name of ['a', 'b', 'c'])
        on.push(await startPodAndGetNode(place, name, { topologySpreadConstraints }, 'spread'));
      expect(new Set(on).size).toBe(3);
    },
  },
  {
    what: 'a scheduling gate keeps a pod from being scheduled until the gate is removed',
    run: async (place) => {
      await place.create('Pod', 'gated', {
        spec: pod([sleepContainer()], { schedulingGates: [{ name: 'example.com/wait' }] }),
      });
      await startPod(place, 'later', pod([sleepContainer()]));
      const { spec, status } = await place.read('Pod', 'gated');
      expect([spec?.nodeName, status?.conditions?.[0]?.reason]).toEqual([undefined, 'SchedulingGated']);
      await place.patch('Pod', 'gated', { spec: { schedulingGates: [] } }, 'merge');
      await place.untilIs('Pod', 'gated', 'Ready', isReady);
    },
  },
  {
    what: 'a pod of higher priority preempts a pod of lower priority',
    run: async (place) => {
      const thing = `example.com/${place.namespace}`;
      await place.create('PriorityClass', place.named('high'), { value: 1000 });
      await place.create('PriorityClass', place.named('low'), { value: -1000, preemptionPolicy: 'Never' });
      await addExtendedResource(place, here, thing);
      try {
        const both = { limits: { [thing]: '2' }, requests: { [thing]: '2' } };
        const wanting = (priority: string) =>
          pod([sleepContainer({ resources: both })], { priorityClassName: place.named(priority) });
        const first = () => place.create('Pod', 'low', { spec: wanting('low') });
        await until('the API server knows the priority classes', first, patience);
        await place.untilIs('Pod', 'low', 'Ready', isReady);
        await startPod(place, 'high', wanting('high'));
        await until('the other is gone', () => place.gone('Pod', 'low'), patience);
        await createUnschedulablePod(place, 'last', wanting('low'), `Insufficient ${thing}`);
      } finally {
        await removeExtendedResource(place, here, thing);
      }
    },
  },
  {
    what: 'an unknown priority class is refused; a pod without tolerations tolerates a lost node for five minutes',
    run: async (place) => {
      const refused = await place.refusal('Pod', 'classy', {
        spec: pod([sleepContainer()], { priorityClassName: 'no-such' }),
      });
      expect(refused.message).toContain('no PriorityClass with name no-such');
      const { spec } = await place.create('Pod', 'plain', { spec: pod([sleepContainer()]) });
      const tolerated = (spec?.tolerations ?? []).map(({ key, tolerationSeconds }) => `${key} ${tolerationSeconds}`);
      expect(tolerated.sort()).toEqual(['node.kubernetes.io/not-ready 300', 'node.kubernetes.io/unreachable 300']);
    },
  },
  {
    what: 'every node renews its lease, and controller-manager and scheduler hold theirs',
    run: async (place) => {
      const lease = (namespace: string, name: string) =>
        place.api.json<{ spec: { renewTime: string; holderIdentity: string } }>({
          path: `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`,
        });
      for (const name of declaredNames) {
        const { spec } = await lease('kube-node-lease', name);
        expect(spec.holderIdentity).toBe(name);
        const renewed = async () => (await lease('kube-node-lease', name)).spec.renewTime > spec.renewTime || undefined;
        await until(`${name} renews`, renewed, patience);
      }
      for (const name of ['kube-controller-manager', 'kube-scheduler'])
        expect((await lease('kube-system', name)).spec.holderIdentity).toMatch(/^cp-/u);
    },
  },
];
