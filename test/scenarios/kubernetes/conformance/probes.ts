import { expect } from 'vitest';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import {
  probeTiming,
  isReady,
  logOf,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  containerStatusOf,
  untilLog,
  execInPod,
} from './pods.ts';

const strictProbeTiming = { ...probeTiming, failureThreshold: 1 };

export const probes: Check[] = [
  {
    what: 'a liveness probe that fails restarts the container',
    run: async (ns) => {
      const livenessProbe = {
        exec: { command: ['test', '-e', '/tmp/alive'] },
        ...strictProbeTiming,
        initialDelaySeconds: 3,
      };
      const dying = shellContainer('touch /tmp/alive; sleep 6; rm /tmp/alive; sleep 1000000', { livenessProbe });
      await ns.create('Pod', 'dying', { spec: pod([dying]) });
      const restarted = await ns.untilIs(
        'Pod',
        'dying',
        'restarted',
        (current) => (containerStatusOf(current)?.restartCount ?? 0) >= 1,
      );
      expect(containerStatusOf(restarted)?.lastState?.terminated?.exitCode).toBe(137);
    },
  },
  {
    what: 'HTTP and TCP readiness probes decide whether a pod is Ready, and cause no restart',
    run: async (ns) => {
      const script = 'mkdir /tmp/www; httpd -p 8080 -h /tmp/www; sleep 1000000';
      const http = shellContainer(script, {
        readinessProbe: { httpGet: { path: '/ready', port: 8080 }, ...strictProbeTiming },
      });
      const tcp = sleepContainer({ name: 'tcp', readinessProbe: { tcpSocket: { port: 8080 }, ...strictProbeTiming } });
      await ns.create('Pod', 'web', { spec: pod([http, tcp]) });
      await ns.untilIs('Pod', 'web', 'half ready', (current) => containerStatusOf(current, 'tcp')?.ready === true);
      expect(containerStatusOf(await ns.read('Pod', 'web'))?.ready).toBe(false);
      await execInPod(ns, 'web', 'touch /tmp/www/ready');
      await ns.untilIs('Pod', 'web', 'Ready', isReady);
      await execInPod(ns, 'web', 'rm /tmp/www/ready');
      const unready = await ns.untilIs('Pod', 'web', 'not Ready', (current) => !isReady(current));
      expect(containerStatusOf(unready)?.restartCount).toBe(0);
    },
  },
  {
    what: 'a startup probe delays the other probes until it succeeds',
    run: async (ns) => {
      const startupProbe = { exec: { command: ['test', '-e', '/tmp/up'] }, ...probeTiming, failureThreshold: 100 };
      const livenessProbe = { exec: { command: ['test', '-e', '/tmp/up'] }, ...strictProbeTiming };
      await ns.create('Pod', 'slow', {
        spec: pod([shellContainer('sleep 5; touch /tmp/up; sleep 1000000', { startupProbe, livenessProbe })]),
      });
      const started = await ns.untilIs(
        'Pod',
        'slow',
        'runs',
        (current) => containerStatusOf(current)?.state?.running !== undefined,
      );
      expect(isReady(started) && containerStatusOf(started)?.started !== true).toBe(false);
      const afterStartup = await ns.untilIs(
        'Pod',
        'slow',
        'started',
        (current) => containerStatusOf(current)?.started === true,
      );
      expect(containerStatusOf(afterStartup)?.restartCount).toBe(0);
    },
  },
  {
    what: 'postStart runs at the start, preStop runs before SIGTERM, and a pod gets its grace period',
    run: async (ns) => {
      const lifecycle = {
        postStart: { exec: { command: ['sh', '-c', 'echo started >/proc/1/fd/1'] } },
        preStop: { exec: { command: ['sh', '-c', 'sleep 1; echo stopping >/proc/1/fd/1'] } },
      };
      const onTerm = 'echo got TERM; until [ -e /tmp/seen ]; do sleep 0.2; done; exit 0';
      const script = `trap "${onTerm}" TERM; while true; do sleep 0.2; done`;
      const spec = pod([shellContainer(script, { lifecycle })], { terminationGracePeriodSeconds: waitOptions.seconds });
      await startPod(ns, 'polite', spec);
      const followedLog = logOf(ns, 'polite', 'follow=true');
      await untilLog(ns, 'polite', 'started\n');
      await ns.remove('Pod', 'polite');
      await untilLog(ns, 'polite', 'started\nstopping\ngot TERM\n');
      const { metadata } = await ns.read('Pod', 'polite');
      expect(metadata?.deletionGracePeriodSeconds).toBe(waitOptions.seconds);
      await execInPod(ns, 'polite', 'touch /tmp/seen');
      expect(await followedLog).toBe('started\nstopping\ngot TERM\n');
      await until('gone', () => ns.gone('Pod', 'polite'), waitOptions);
    },
  },
];
