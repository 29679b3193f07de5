import { expect } from 'vitest';
import { declaredNames, workerNames } from '../../support/declaration.ts';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { isReady, pod, startPod, sleepContainer, createUnschedulablePod } from './pods.ts';
import type { PodSpec } from './pods.ts';

const [firstWorker = '', secondWorker = ''] = workerNames;
const hostnameLabel = 'kubernetes.io/hostname';

const startPodAndGetNode = async (
  ns: CheckNamespace,
  name: string,
  spec: Partial<PodSpec>,
  app = name,
): Promise<string> => (await startPod(ns, name, pod([sleepContainer()], spec), { app })).spec?.nodeName ?? '';

const podAffinityTerm = (app: string) => ({ labelSelector: { matchLabels: { app } }, topologyKey: hostnameLabel });

const onNode = (...values: string[]) => ({ matchExpressions: [{ key: hostnameLabel, operator: 'In', values }] });

/** Gives a node two units of an extended resource that only this check uses. */
async function addExtendedResource(ns: CheckNamespace, node: string, resourceName: string): Promise<void> {
  await ns.api.json({
    method: 'PATCH',
    path: `/api/v1/nodes/${node}/status`,
    body: [{ op: 'add', path: `/status/capacity/${resourceName.replace('/', '~1')}`, value: '2' }],
    contentType: 'application/json-patch+json',
  });
  await ns.untilIs('Node', node, 'offers the resource', ({ status }) => status?.allocatable?.[resourceName] === '2');
}

const removeExtendedResource = (ns: CheckNamespace, node: string, resourceName: string) =>
  ns.api.request({
    method: 'PATCH',
    path: `/api/v1/nodes/${node}/status`,
    body: { status: { capacity: { [resourceName]: null }, allocatable: { [resourceName]: null } } },
    contentType: 'application/merge-patch+json',
  });

export const schedulingChecks: Check[] = [
  {
    what: 'an unschedulable pod reports the reason, and is scheduled once a node matches',
    run: async (ns) => {
      const label = `check.example.com/${ns.namespace}`;
      await createUnschedulablePod(
        ns,
        'picky',
        pod([sleepContainer()], { nodeSelector: { [label]: 'yes' } }),
        'affinity/selector',
      );
      await ns.patch('Node', secondWorker, { metadata: { labels: { [label]: 'yes' } } });
      try {
        const scheduled = await ns.untilIs('Pod', 'picky', 'Ready', isReady);
        expect(scheduled.spec?.nodeName).toBe(secondWorker);
      } finally {
        await ns.patch('Node', secondWorker, { metadata: { labels: { [label]: null } } });
      }
    },
  },
  {
    what: 'a pod that requests more memory than any node has is reported as unschedulable',
    run: async (ns) => {
      const resources = { requests: { memory: '900Gi' } };
      await createUnschedulablePod(ns, 'huge', pod([sleepContainer({ resources })]), 'Insufficient memory');
    },
  },
  {
    what: 'required and preferred node affinity decide where a pod is scheduled',
    run: async (ns) => {
      const required = { nodeSelectorTerms: [onNode(firstWorker, secondWorker)] };
      const preferred = [{ weight: 100, preference: onNode(secondWorker) }];
      const nodeAffinity = {
        requiredDuringSchedulingIgnoredDuringExecution: required,
        preferredDuringSchedulingIgnoredDuringExecution: preferred,
      };
      expect(await startPodAndGetNode(ns, 'node-affinity', { affinity: { nodeAffinity } })).toBe(secondWorker);
    },
  },
  {
    what: 'affinity between pods brings them together, anti-affinity keeps them apart',
    run: async (ns) => {
      const first = await startPodAndGetNode(ns, 'first', {});
      const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [podAffinityTerm('first')] };
      const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [podAffinityTerm('first')] };
      const [affinityNode, antiAffinityNode] = await Promise.all([
        startPodAndGetNode(ns, 'close', { affinity: { podAffinity } }),
        startPodAndGetNode(ns, 'away', { affinity: { podAntiAffinity } }),
      ]);
      expect(affinityNode).toBe(first);
      expect(antiAffinityNode).not.toBe(first);
    },
  },
  {
    what: 'topology spread: no node gets a second pod before every node has one',
    run: async (ns) => {
      const spread = {
        maxSkew: 1,
        topologyKey: hostnameLabel,
        whenUnsatisfiable: 'DoNotSchedule',
        nodeTaintsPolicy: 'Ignore',
      };
      const topologySpreadConstraints = [{ ...spread, labelSelector: { matchLabels: { app: 'spread' } } }];
      const nodeNames: string[] = [];
      for (const name of ['a', 'b', 'c'])
        nodeNames.push(await startPodAndGetNode(ns, name, { topologySpreadConstraints }, 'spread'));
      expect(new Set(nodeNames).size).toBe(3);
    },
  },
  {
    what: 'a scheduling gate keeps a pod from being scheduled until the gate is removed',
    run: async (ns) => {
      await ns.create('Pod', 'gated', {
        spec: pod([sleepContainer()], { schedulingGates: [{ name: 'example.com/wait' }] }),
      });
      await startPod(ns, 'later', pod([sleepContainer()]));
      const { spec, status } = await ns.read('Pod', 'gated');
      expect([spec?.nodeName, status?.conditions?.[0]?.reason]).toEqual([undefined, 'SchedulingGated']);
      await ns.patch('Pod', 'gated', { spec: { schedulingGates: [] } }, 'merge');
      await ns.untilIs('Pod', 'gated', 'Ready', isReady);
    },
  },
  {
    what: 'a pod of higher priority preempts a pod of lower priority',
    run: async (ns) => {
      const resourceName = `example.com/${ns.namespace}`;
      await ns.create('PriorityClass', ns.uniqueName('high'), { value: 1000 });
      await ns.create('PriorityClass', ns.uniqueName('low'), { value: -1000, preemptionPolicy: 'Never' });
      await addExtendedResource(ns, firstWorker, resourceName);
      try {
        const bothUnits = { limits: { [resourceName]: '2' }, requests: { [resourceName]: '2' } };
        const podWithPriority = (priority: string) =>
          pod([sleepContainer({ resources: bothUnits })], { priorityClassName: ns.uniqueName(priority) });
        const createLow = () => ns.create('Pod', 'low', { spec: podWithPriority('low') });
        await until('the API server knows the priority classes', createLow, waitOptions);
        await ns.untilIs('Pod', 'low', 'Ready', isReady);
        await startPod(ns, 'high', podWithPriority('high'));
        await until('the low-priority pod is gone', () => ns.gone('Pod', 'low'), waitOptions);
        await createUnschedulablePod(ns, 'last', podWithPriority('low'), `Insufficient ${resourceName}`);
      } finally {
        await removeExtendedResource(ns, firstWorker, resourceName);
      }
    },
  },
  {
    what: 'an unknown priority class is refused; by default, a pod tolerates a not-ready or unreachable node for five minutes',
    run: async (ns) => {
      const refused = await ns.createExpectingRefusal('Pod', 'unknown-class', {
        spec: pod([sleepContainer()], { priorityClassName: 'no-such' }),
      });
      expect(refused.message).toContain('no PriorityClass with name no-such');
      const { spec } = await ns.create('Pod', 'plain', { spec: pod([sleepContainer()]) });
      const tolerated = (spec?.tolerations ?? []).map(({ key, tolerationSeconds }) => `${key} ${tolerationSeconds}`);
      expect(tolerated.sort()).toEqual(['node.kubernetes.io/not-ready 300', 'node.kubernetes.io/unreachable 300']);
    },
  },
  {
    what: 'every node renews its lease, and controller-manager and scheduler hold theirs',
    run: async (ns) => {
      const lease = (namespace: string, name: string) =>
        ns.api.json<{ spec: { renewTime: string; holderIdentity: string } }>({
          path: `/apis/coordination.k8s.io/v1/namespaces/${namespace}/leases/${name}`,
        });
      for (const name of declaredNames) {
        const { spec } = await lease('kube-node-lease', name);
        expect(spec.holderIdentity).toBe(name);
        const renewed = async () => (await lease('kube-node-lease', name)).spec.renewTime > spec.renewTime || undefined;
        await until(`${name} renews its lease`, renewed, waitOptions);
      }
      for (const name of ['kube-controller-manager', 'kube-scheduler'])
        expect((await lease('kube-system', name)).spec.holderIdentity).toMatch(/^cp-/u);
    },
  },
];
