import { expect } from 'vitest';
import { lab } from '../../support/harness.ts';
import type { Check } from './check.ts';
import {
  probeTiming,
  runPodToCompletion,
  isReady,
  logOf,
  runInNewPod,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  containerStatusOf,
  untilLog,
  containerWaitingReason,
} from './pods.ts';

export const containerChecks: Check[] = [
  {
    what: 'a pod gets its name, node, addresses, service account and limits through environment variables',
    run: async (ns) => {
      const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
      const env = [
        field('A', 'metadata.name'),
        field('B', 'metadata.namespace'),
        field('C', 'spec.nodeName'),
        field('D', 'status.podIP'),
        field('E', 'status.hostIP'),
        field('F', 'spec.serviceAccountName'),
        field('G', "metadata.labels['app']"),
        { name: 'H', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } } },
      ];
      const script = 'echo $A $B $C $D $E $F $G $H; sleep 1000000';
      const limited = shellContainer(script, { env, resources: { limits: { memory: '32Mi' } } });
      const { spec, status } = await startPod(ns, 'self', pod([limited]), { app: 'known' });
      const nodeAndAddresses = [spec?.nodeName, status?.podIP, status?.hostIP];
      await untilLog(
        ns,
        'self',
        `${['self', ns.namespace, ...nodeAndAddresses, 'default', 'known', '32'].join(' ')}\n`,
      );
    },
  },
  {
    what: 'command and args override the image’s defaults; workingDir sets the working directory',
    run: async (ns) => {
      expect(await runInNewPod(ns, 'pwd', { workingDir: '/tmp' })).toBe('/tmp');
      const command = ['echo', 'one'];
      const { log } = await runPodToCompletion(
        ns,
        'args',
        pod([shellContainer('', { command, args: ['two', '$(three)'] })]),
      );
      expect(log).toBe('one two $(three)\n');
    },
  },
  {
    what: 'logs can be limited to the last lines, carry timestamps, and come from the previous container',
    run: async (ns) => {
      const script = 'echo one; echo two; [ -e /disk/seen ] && sleep 1000000; touch /disk/seen; echo first; exit 1';
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const spec = pod([shellContainer(script, { volumeMounts })], { volumes: [{ name: 'disk', emptyDir: {} }] });
      await ns.create('Pod', 'logger', { spec });
      await ns.untilIs(
        'Pod',
        'logger',
        'runs again',
        (current) => containerStatusOf(current)?.restartCount === 1 && isReady(current),
      );
      await untilLog(ns, 'logger', 'one\ntwo\n');
      expect(await logOf(ns, 'logger', 'previous=true&tailLines=1')).toBe('first\n');
      expect(await logOf(ns, 'logger', 'timestamps=true&tailLines=1')).toMatch(/^\d{4}-\d\d-\d\dT\S+Z two\n$/u);
      expect(await logOf(ns, 'logger', 'limitBytes=3')).toBe('one');
    },
  },
  {
    what: 'exec passes on stdin, stdout, stderr and the exit code',
    run: async (ns) => {
      await startPod(ns, 'shell', pod([sleepContainer()]));
      const script = 'read line; echo "read: $line"; echo to stderr >&2; exit 7';
      const args = ['--namespace', ns.namespace, 'exec', 'shell', '-i', '--', 'sh', '-c', script];
      const { code, stdout, stderr } = await lab.run('kubectl', args, 'from stdin\n');
      expect([code, stdout], stderr).toEqual([7, 'read: from stdin\n']);
      // kubectl adds its own line about the exit code.
      expect(stderr).toContain('to stderr\n');
    },
  },
  {
    what: 'a termination message is read from its file, or else from the log of the failed container',
    run: async (ns) => {
      const written = await runPodToCompletion(
        ns,
        'written',
        pod([shellContainer('echo -n well >/dev/termination-log')]),
      );
      expect(containerStatusOf(written.pod)?.state?.terminated).toMatchObject({
        exitCode: 0,
        reason: 'Completed',
        message: 'well',
      });
      const failing = shellContainer('echo why it failed; exit 3', {
        terminationMessagePolicy: 'FallbackToLogsOnError',
      });
      const failed = await runPodToCompletion(ns, 'failed', pod([failing]));
      const wanted = { exitCode: 3, reason: 'Error', message: 'why it failed\n' };
      expect(containerStatusOf(failed.pod)?.state?.terminated).toMatchObject(wanted);
    },
  },
  {
    what: 'restartPolicy Never leaves a failed pod Failed; Always restarts a container, with back-off',
    run: async (ns) => {
      expect((await runPodToCompletion(ns, 'never', pod([shellContainer('exit 1')]))).pod.status?.phase).toBe('Failed');
      await ns.create('Pod', 'always', { spec: pod([shellContainer('true')], { restartPolicy: 'Always' }) });
      await ns.untilIs('Pod', 'always', 'restarted', (current) => (containerStatusOf(current)?.restartCount ?? 0) >= 1);
      await ns.untilIs(
        'Pod',
        'always',
        'backs off',
        (current) => containerWaitingReason(current) === 'CrashLoopBackOff',
      );
    },
  },
  {
    what: 'init containers run in order before the main container; a failed init container is retried',
    run: async (ns) => {
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const failOnceScript = '[ -e /disk/tried ] && echo first >>/disk/log || { touch /disk/tried; exit 1; }';
      const initContainers = [
        shellContainer(failOnceScript, { name: 'first', volumeMounts }),
        shellContainer('echo second >>/disk/log', { name: 'second', volumeMounts }),
      ];
      const main = shellContainer('cat /disk/log', { volumeMounts });
      const extraSpec = { initContainers, volumes: [{ name: 'disk', emptyDir: {} }], restartPolicy: 'OnFailure' };
      const { log, pod: finished } = await runPodToCompletion(ns, 'ordered', pod([main], extraSpec));
      expect(log).toBe('first\nsecond\n');
      expect(finished.status?.initContainerStatuses?.map(({ restartCount }) => restartCount)).toEqual([1, 0]);
    },
  },
  {
    what: 'an init container that fails permanently fails the pod, and the main container never starts',
    run: async (ns) => {
      const initContainers = [shellContainer('exit 1', { name: 'first' })];
      await ns.create('Pod', 'stuck', { spec: pod([sleepContainer()], { initContainers, restartPolicy: 'Never' }) });
      const failedPod = await ns.untilIs('Pod', 'stuck', 'failed', ({ status }) => status?.phase === 'Failed');
      expect(containerStatusOf(failedPod)?.state?.running).toBeUndefined();
      expect(containerStatusOf(failedPod)?.containerID ?? '').toBe('');
    },
  },
  {
    what: 'a sidecar starts before the main container and does not keep the pod from completing',
    run: async (ns) => {
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const startupProbe = { exec: { command: ['test', '-e', '/disk/up'] }, ...probeTiming, failureThreshold: 60 };
      const sidecarScript = 'sleep 1; touch /disk/up; sleep 1000000';
      const sidecar = shellContainer(sidecarScript, {
        name: 'sidecar',
        restartPolicy: 'Always',
        startupProbe,
        volumeMounts,
      });
      const main = shellContainer('ls /disk', { volumeMounts });
      const extraSpec = { initContainers: [sidecar], volumes: [{ name: 'disk', emptyDir: {} }] };
      const { log, pod: finished } = await runPodToCompletion(ns, 'with-sidecar', pod([main], extraSpec));
      expect([log, finished.status?.phase]).toEqual(['up\n', 'Succeeded']);
    },
  },
  {
    what: 'activeDeadlineSeconds ends a pod',
    run: async (ns) => {
      await ns.create('Pod', 'late', {
        spec: pod([sleepContainer()], { activeDeadlineSeconds: 2, restartPolicy: 'Never' }),
      });
      const failedPod = await ns.untilIs('Pod', 'late', 'failed', ({ status }) => status?.phase === 'Failed');
      expect(failedPod.status?.reason).toBe('DeadlineExceeded');
    },
  },
  {
    what: 'a pod’s status reports a missing image',
    run: async (ns) => {
      const image = 'cke.lab/nothing:1';
      await ns.create('Pod', 'never-pull', { spec: pod([sleepContainer({ image, imagePullPolicy: 'Never' })]) });
      await ns.untilIs(
        'Pod',
        'never-pull',
        'waits',
        (current) => containerWaitingReason(current) === 'ErrImageNeverPull',
      );
      await ns.create('Pod', 'pulls', { spec: pod([sleepContainer({ image: 'registry.invalid/nothing:1' })]) });
      await ns.untilIs('Pod', 'pulls', 'waits', (current) =>
        /ErrImagePull|ImagePullBackOff/u.test(containerWaitingReason(current)),
      );
    },
  },
  {
    what: 'an ephemeral container can be added to a running pod',
    run: async (ns) => {
      await startPod(ns, 'plain', pod([sleepContainer()]));
      const debugContainer = {
        ...shellContainer('echo looked; ls /proc | grep -c "^[0-9]"'),
        name: 'debugger',
        targetContainerName: 'main',
      };
      await ns.api.json({
        method: 'PATCH',
        path: `/api/v1/namespaces/${ns.namespace}/pods/plain/ephemeralcontainers`,
        body: { spec: { ephemeralContainers: [debugContainer] } },
        contentType: 'application/strategic-merge-patch+json',
      });
      await ns.untilIs('Pod', 'plain', 'the ephemeral container has ended', ({ status }) =>
        Boolean(status?.ephemeralContainerStatuses?.[0]?.state?.terminated),
      );
      expect(await logOf(ns, 'plain', 'container=debugger')).toMatch(/^looked\n/u);
    },
  },
];
