import { expect } from 'vitest';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import {
  probeTiming,
  isReady,
  logOf,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  statusOf,
  untilLog,
  execInPod,
} from './pods.ts';

const strictProbeTiming = { ...probeTiming, failureThreshold: 1 };

export const probes: Check[] = [
  {
    what: 'a liveness probe that fails restarts the container',
    run: async (place) => {
      const livenessProbe = {
        exec: { command: ['test', '-e', '/tmp/alive'] },
        ...strictProbeTiming,
        initialDelaySeconds: 3,
      };
      const dying = shellContainer('touch /tmp/alive; sleep 6; rm /tmp/alive; sleep 1000000', { livenessProbe });
      await place.create('Pod', 'dying', { spec: pod([dying]) });
      const made = await place.untilIs('Pod', 'dying', 'restarted', (now) => (statusOf(now)?.restartCount ?? 0) >= 1);
      expect(statusOf(made)?.lastState?.terminated?.exitCode).toBe(137);
    },
  },
  {
    what: 'HTTP and TCP readiness probes decide whether a pod is Ready, and cause no restart',
    run: async (place) => {
      const script = 'mkdir /tmp/www; httpd -p 8080 -h /tmp/www; sleep 1000000';
      const http = shellContainer(script, {
        readinessProbe: { httpGet: { path: '/ready', port: 8080 }, ...strictProbeTiming },
      });
      const tcp = sleepContainer({ name: 'tcp', readinessProbe: { tcpSocket: { port: 8080 }, ...strictProbeTiming } });
      await place.create('Pod', 'web', { spec: pod([http, tcp]) });
      await place.untilIs('Pod', 'web', 'half ready', (made) => statusOf(made, 'tcp')?.ready === true);
      expect(statusOf(await place.read('Pod', 'web'))?.ready).toBe(false);
      await execInPod(place, 'web', 'touch /tmp/www/ready');
      await place.untilIs('Pod', 'web', 'Ready', isReady);
      await execInPod(place, 'web', 'rm /tmp/www/ready');
      const made = await place.untilIs('Pod', 'web', 'not Ready', (now) => !isReady(now));
      expect(statusOf(made)?.restartCount).toBe(0);
    },
  },
  {
    what: 'a startup probe delays the other probes until it succeeds',
    run: async (place) => {
      const startupProbe = { exec: { command: ['test', '-e', '/tmp/up'] }, ...probeTiming, failureThreshold: 100 };
      const livenessProbe = { exec: { command: ['test', '-e', '/tmp/up'] }, ...strictProbeTiming };
      await place.create('Pod', 'slow', {
        spec: pod([shellContainer('sleep 5; touch /tmp/up; sleep 1000000', { startupProbe, livenessProbe })]),
      });
      const started = await place.untilIs(
        'Pod',
        'slow',
        'runs',
        (made) => statusOf(made)?.state?.running !== undefined,
      );
      expect(isReady(started) && statusOf(started)?.started !== true).toBe(false);
      const made = await place.untilIs('Pod', 'slow', 'started', (now) => statusOf(now)?.started === true);
      expect(statusOf(made)?.restartCount).toBe(0);
    },
  },
  {
    what: 'postStart runs at the start, preStop runs before SIGTERM, and a pod gets its grace period',
    run: async (place) => {
      const lifecycle = {
        postStart: { exec: { command: ['sh', '-c', 'echo started >/proc/1/fd/1'] } },
        preStop: { exec: { command: ['sh', '-c', 'sleep 1; echo stopping >/proc/1/fd/1'] } },
      };
      const ending = 'echo got TERM; until [ -e /tmp/seen ]; do sleep 0.2; done; exit 0';
      const script = `trap "${ending}" TERM; while true; do sleep 0.2; done`;
      const spec = pod([shellContainer(script, { lifecycle })], { terminationGracePeriodSeconds: patience.seconds });
      await startPod(place, 'polite', spec);
      const told = logOf(place, 'polite', 'follow=true');
      await untilLog(place, 'polite', 'started\n');
      await place.remove('Pod', 'polite');
      await untilLog(place, 'polite', 'started\nstopping\ngot TERM\n');
      const { metadata } = await place.read('Pod', 'polite');
      expect(metadata?.deletionGracePeriodSeconds).toBe(patience.seconds);
      await execInPod(place, 'polite', 'touch /tmp/seen');
      expect(await told).toBe('started\nstopping\ngot TERM\n');
      await until('gone', () => place.gone('Pod', 'polite'), patience);
    },
  },
];
