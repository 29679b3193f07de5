import { expect } from 'vitest';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const small = sleepContainer({ resources: { requests: { memory: '16Mi' }, limits: { memory: '16Mi' } } });

export const quotas: Check[] = [
  {
    what: 'a ResourceQuota tracks usage, refuses objects that exceed it, and frees the quota of deleted objects',
    run: async (ns) => {
      await ns.create('ResourceQuota', 'few', {
        spec: { hard: { 'count/secrets': '2', pods: '1', 'requests.memory': '20Mi' } },
      });
      const untilUsed = (what: string, resource: string, wanted: string) =>
        ns.untilIs('ResourceQuota', 'few', what, ({ status }) => status?.used?.[resource] === wanted);
      await untilUsed('Secrets are counted', 'count/secrets', '0');
      await ns.untilRefused('Pod', 'vague', { spec: pod([sleepContainer()]) }, 'must specify requests.memory');
      await startPod(ns, 'one', pod([small]));
      await untilUsed('the pod’s memory request is counted', 'requests.memory', '16Mi');
      expect((await ns.createExpectingRefusal('Pod', 'two', { spec: pod([small]) })).message).toContain(
        'exceeded quota: few',
      );
      for (const name of ['a', 'b']) await ns.create('Secret', name, {});
      expect((await ns.createExpectingRefusal('Secret', 'c', {})).message).toContain('exceeded quota');
      await ns.remove('Secret', 'a');
      await untilUsed('the deleted Secret is no longer counted', 'count/secrets', '1');
      await until('the quota admits another Secret', () => ns.create('Secret', 'c', {}), waitOptions);
    },
  },
  {
    what: 'a scoped quota counts only the pods in its scope',
    run: async (ns) => {
      await ns.create('ResourceQuota', 'ending', { spec: { hard: { pods: '0' }, scopes: ['Terminating'] } });
      await ns.untilIs('ResourceQuota', 'ending', 'in force', ({ status }) => status?.hard?.['pods'] === '0');
      const limited = pod([sleepContainer()], { activeDeadlineSeconds: 100 });
      await ns.untilRefused('Pod', 'limited', { spec: limited }, 'exceeded quota');
      await ns.create('Pod', 'lasting', { spec: pod([sleepContainer()]) });
    },
  },
  {
    what: 'a LimitRange sets default requests and limits, and refuses values above its maximum or below its minimum',
    run: async (ns) => {
      const limit = {
        type: 'Container',
        default: { memory: '32Mi' },
        defaultRequest: { memory: '8Mi' },
        max: { memory: '64Mi' },
      };
      await ns.create('LimitRange', 'range', { spec: { limits: [{ ...limit, min: { memory: '4Mi' } }] } });
      const podWithMemory = (memory: string) => ({
        spec: pod([sleepContainer({ resources: { limits: { memory }, requests: { memory } } })]),
      });
      await ns.untilRefused('Pod', 'much', podWithMemory('65Mi'), 'maximum memory usage per Container is 64Mi');
      expect((await ns.createExpectingRefusal('Pod', 'little', podWithMemory('1Mi'))).message).toContain(
        'minimum memory usage per Container is 4Mi',
      );
      const { spec } = await ns.create('Pod', 'plain', { spec: pod([sleepContainer()]) });
      expect(spec?.containers[0]?.resources).toEqual({ limits: { memory: '32Mi' }, requests: { memory: '8Mi' } });
    },
  },
];
