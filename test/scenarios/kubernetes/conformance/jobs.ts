import { expect } from 'vitest';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import { shellContainer } from './pods.ts';

const batchPod = (script: string, extra = {}) => ({
  spec: { terminationGracePeriodSeconds: 0, restartPolicy: 'Never', containers: [shellContainer(script)], ...extra },
});

export const jobs: Check[] = [
  {
    what: 'a Job runs two pods at a time and completes once three have succeeded',
    run: async (ns) => {
      await ns.create('Job', 'three', { spec: { completions: 3, parallelism: 2, template: batchPod('true') } });
      const { status } = await ns.untilIs('Job', 'three', 'complete', ({ status: current }) =>
        (current?.conditions ?? []).some(({ type, status: value }) => type === 'Complete' && value === 'True'),
      );
      expect(status?.succeeded).toBe(3);
    },
  },
  {
    what: 'an indexed Job gives each pod its index',
    run: async (ns) => {
      await ns.create('Job', 'indexed', {
        spec: {
          completionMode: 'Indexed',
          completions: 2,
          parallelism: 2,
          template: batchPod('[ $JOB_COMPLETION_INDEX -lt 2 ]'),
        },
      });
      const { status } = await ns.untilIs(
        'Job',
        'indexed',
        'complete',
        ({ status: current }) => current?.succeeded === 2,
      );
      expect(status?.completedIndexes).toBe('0,1');
    },
  },
  {
    what: 'a pod failure policy fails a Job at once; a Job that exceeds its backoffLimit is deleted after its TTL',
    run: async (ns) => {
      const untilFailed = (name: string) =>
        ns.untilIs('Job', name, 'failed', ({ status }) =>
          (status?.conditions ?? []).some(({ type, status: value }) => type === 'Failed' && value === 'True'),
        );
      const rules = [{ action: 'FailJob', onExitCodes: { operator: 'In', values: [42] } }];
      await ns.create('Job', 'hopeless', { spec: { podFailurePolicy: { rules }, template: batchPod('exit 42') } });
      const { status } = await untilFailed('hopeless');
      expect([status?.failed, status?.conditions?.at(-1)?.reason]).toEqual([1, 'PodFailurePolicy']);
      await ns.create('Job', 'limited', {
        spec: { backoffLimit: 0, ttlSecondsAfterFinished: 1, template: batchPod('exit 1') },
      });
      await until('the Job is gone', () => ns.gone('Job', 'limited'), waitOptions);
    },
  },
  {
    what: 'a suspended Job has no pods until it is resumed',
    run: async (ns) => {
      await ns.create('Job', 'later', { spec: { suspend: true, template: batchPod('true') } });
      await ns.untilIs('Job', 'later', 'suspended', ({ status }) =>
        (status?.conditions ?? []).some(({ type }) => type === 'Suspended'),
      );
      expect(await ns.list('Pod')).toEqual([]);
      await ns.patch('Job', 'later', { spec: { suspend: false } });
      await ns.untilIs('Job', 'later', 'complete', ({ status }) => status?.succeeded === 1);
    },
  },
  {
    what: 'a CronJob creates a Job on schedule, and a suspended CronJob creates none',
    run: async (ns) => {
      const spec = { schedule: '* * * * *', jobTemplate: { spec: { template: batchPod('true') } } };
      await ns.create('CronJob', 'never', { spec: { ...spec, suspend: true } });
      await ns.create('CronJob', 'minutely', { spec: { ...spec, successfulJobsHistoryLimit: 1 } });
      await ns.untilIs('CronJob', 'minutely', 'made a Job', ({ status }) => status?.lastScheduleTime !== undefined);
      await ns.untilIs('CronJob', 'minutely', 'succeeded', ({ status }) => status?.lastSuccessfulTime !== undefined);
      const owners = (await ns.list('Job')).map(({ metadata }) => metadata?.ownerReferences?.[0]?.name);
      expect([...new Set(owners)]).toEqual(['minutely']);
    },
  },
];
