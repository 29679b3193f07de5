import { expect } from 'vitest';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const small = sleepContainer({ resources: { requests: { memory: '16Mi' }, limits: { memory: '16Mi' } } });

export const quotas: Check[] = [
  {
    what: 'a ResourceQuota tracks usage, refuses objects that exceed it, and frees the quota of deleted objects',
    run: async (place) => {
      await place.create('ResourceQuota', 'few', {
        spec: { hard: { 'count/secrets': '2', pods: '1', 'requests.memory': '20Mi' } },
      });
      const used = (what: string, resource: string, wanted: string) =>
        place.untilIs('ResourceQuota', 'few', what, ({ status }) => status?.used?.[resource] === wanted);
      await used('counted', 'count/secrets', '0');
      await place.untilRefused('Pod', 'vague', { spec: pod([sleepContainer()]) }, 'must specify requests.memory');
      await startPod(place, 'one', pod([small]));
      await used('counted', 'requests.memory', '16Mi');
      expect((await place.refusal('Pod', 'two', { spec: pod([small]) })).message).toContain('exceeded quota: few');
      for (const name of ['a', 'b']) await place.create('Secret', name, {});
      expect((await place.refusal('Secret', 'c', {})).message).toContain('exceeded quota');
      await place.remove('Secret', 'a');
      await used('given back', 'count/secrets', '1');
      await until('there is room for another', () => place.create('Secret', 'c', {}), patience);
    },
  },
  {
    what: 'a scoped quota counts only the pods in its scope',
    run: async (place) => {
      await place.create('ResourceQuota', 'ending', { spec: { hard: { pods: '0' }, scopes: ['Terminating'] } });
      await place.untilIs('ResourceQuota', 'ending', 'counted', ({ status }) => status?.hard?.['pods'] === '0');
      const limited = pod([sleepContainer()], { activeDeadlineSeconds: 100 });
      await place.untilRefused('Pod', 'limited', { spec: limited }, 'exceeded quota');
      await place.create('Pod', 'lasting', { spec: pod([sleepContainer()]) });
    },
  },
  {
    what: 'a LimitRange sets default requests and limits, and refuses values above its maximum or below its minimum',
    run: async (place) => {
      const limit = {
        type: 'Container',
        default: { memory: '32Mi' },
        defaultRequest: { memory: '8Mi' },
        max: { memory: '64Mi' },
      };
      await place.create('LimitRange', 'range', { spec: { limits: [{ ...limit, min: { memory: '4Mi' } }] } });
      const of = (memory: string) => ({
        spec: pod([sleepContainer({ resources: { limits: { memory }, requests: { memory } } })]),
      });
      await place.untilRefused('Pod', 'much', of('65Mi'), 'maximum memory usage per Container is 64Mi');
      expect((await place.refusal('Pod', 'little', of('1Mi'))).message).toContain(
        'minimum memory usage per Container is 4Mi',
      );
      const { spec } = await place.create('Pod', 'plain', { spec: pod([sleepContainer()]) });
      expect(spec?.containers[0]?.resources).toEqual({ limits: { memory: '32Mi' }, requests: { memory: '8Mi' } });
    },
  },
];
