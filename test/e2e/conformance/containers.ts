import { expect } from 'vitest';
import { lab } from '../story.ts';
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
  statusOf,
  untilLog,
  containerWaitingReason,
} from './pods.ts';

export const containers: Check[] = [
  {
    what: 'a pod gets its name, node, addresses, service account and limits through environment variables',
    run: async (place) => {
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
      const { spec, status } = await startPod(place, 'self', pod([limited]), { app: 'known' });
      const own = [spec?.nodeName, status?.podIP, status?.hostIP];
      await untilLog(place, 'self', `${['self', place.namespace, ...own, 'default', 'known', '32'].join(' ')}\n`);
    },
  },
  {
    what: 'command and args override the image’s defaults; workingDir sets the working directory',
    run: async (place) => {
      expect(await runInNewPod(place, 'pwd', { workingDir: '/tmp' })).toBe('/tmp');
      const command = ['echo', 'one'];
      const { log } = await runPodToCompletion(
        place,
        'args',
        pod([shellContainer('', { command, args: ['two', '$(three)'] })]),
      );
      expect(log).toBe('one two $(three)\n');
    },
  },
  {
    what: 'logs can be limited to the last lines, carry timestamps, and come from the previous container',
    run: async (place) => {
      const script = 'echo one; echo two; [ -e /disk/seen ] && sleep 1000000; touch /disk/seen; echo first; exit 1';
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const spec = pod([shellContainer(script, { volumeMounts })], { volumes: [{ name: 'disk', emptyDir: {} }] });
      await place.create('Pod', 'talks', { spec });
      await place.untilIs('Pod', 'talks', 'runs again', (made) => statusOf(made)?.restartCount === 1 && isReady(made));
      await untilLog(place, 'talks', 'one\ntwo\n');
      expect(await logOf(place, 'talks', 'previous=true&tailLines=1')).toBe('first\n');
      expect(await logOf(place, 'talks', 'timestamps=true&tailLines=1')).toMatch(/^\d{4}-\d\d-\d\dT\S+Z two\n$/u);
      expect(await logOf(place, 'talks', 'limitBytes=3')).toBe('one');
    },
  },
  {
    what: 'exec passes on stdin, stdout, stderr and the exit code',
    run: async (place) => {
      await startPod(place, 'shell', pod([sleepContainer()]));
      const script = 'read line; echo "read: $line"; echo to stderr >&2; exit 7';
      const args = ['--namespace', place.namespace, 'exec', 'shell', '-i', '--', 'sh', '-c', script];
      const { code, stdout, stderr } = await lab.run('kubectl', args, 'from stdin\n');
      expect([code, stdout], stderr).toEqual([7, 'read: from stdin\n']);
      // kubectl adds its own line about the exit code.
      expect(stderr).toContain('to stderr\n');
    },
  },
  {
    what: 'a termination message is read from its file, or else from the log of the failed container',
    run: async (place) => {
      const written = await runPodToCompletion(
        place,
        'written',
        pod([shellContainer('echo -n well >/dev/termination-log')]),
      );
      expect(statusOf(written.pod)?.state?.terminated).toMatchObject({
        exitCode: 0,
        reason: 'Completed',
        message: 'well',
      });
      const failing = shellContainer('echo why it failed; exit 3', {
        terminationMessagePolicy: 'FallbackToLogsOnError',
      });
      const failed = await runPodToCompletion(place, 'failed', pod([failing]));
      const wanted = { exitCode: 3, reason: 'Error', message: 'why it failed\n' };
      expect(statusOf(failed.pod)?.state?.terminated).toMatchObject(wanted);
    },
  },
  {
    what: 'restartPolicy Never leaves a failed pod Failed; Always restarts a container, with back-off',
    run: async (place) => {
      expect((await runPodToCompletion(place, 'never', pod([shellContainer('exit 1')]))).pod.status?.phase).toBe(
        'Failed',
      );
      await place.create('Pod', 'always', { spec: pod([shellContainer('true')], { restartPolicy: 'Always' }) });
      await place.untilIs('Pod', 'always', 'restarted', (made) => (statusOf(made)?.restartCount ?? 0) >= 1);
      await place.untilIs('Pod', 'always', 'backs off', (made) => containerWaitingReason(made) === 'CrashLoopBackOff');
    },
  },
  {
    what: 'init containers run in order before the main container; a failed init container is retried',
    run: async (place) => {
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const first = '[ -e /disk/tried ] && echo first >>/disk/log || { touch /disk/tried; exit 1; }';
      const initContainers = [
        shellContainer(first, { name: 'first', volumeMounts }),
        shellContainer('echo second >>/disk/log', { name: 'second', volumeMounts }),
      ];
      const main = shellContainer('cat /disk/log', { volumeMounts });
      const rest = { initContainers, volumes: [{ name: 'disk', emptyDir: {} }], restartPolicy: 'OnFailure' };
      const { log, pod: made } = await runPodToCompletion(place, 'ordered', pod([main], rest));
      expect(log).toBe('first\nsecond\n');
      expect(made.status?.initContainerStatuses?.map(({ restartCount }) => restartCount)).toEqual([1, 0]);
    },
  },
  {
    what: 'an init container that fails permanently fails the pod, and the main container never starts',
    run: async (place) => {
      const initContainers = [shellContainer('exit 1', { name: 'first' })];
      await place.create('Pod', 'stuck', { spec: pod([sleepContainer()], { initContainers, restartPolicy: 'Never' }) });
      const made = await place.untilIs('Pod', 'stuck', 'failed', ({ status }) => status?.phase === 'Failed');
      expect(statusOf(made)?.state?.running).toBeUndefined();
      expect(statusOf(made)?.containerID ?? '').toBe('');
    },
  },
  {
    what: 'a sidecar starts before the main container and does not keep the pod from completing',
    run: async (place) => {
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const startupProbe = { exec: { command: ['test', '-e', '/disk/up'] }, ...probeTiming, failureThreshold: 60 };
      const serving = 'sleep 1; touch /disk/up; sleep 1000000';
      const sidecar = shellContainer(serving, { name: 'sidecar', restartPolicy: 'Always', startupProbe, volumeMounts });
      const main = shellContainer('ls /disk', { volumeMounts });
      const rest = { initContainers: [sidecar], volumes: [{ name: 'disk', emptyDir: {} }] };
      const { log, pod: made } = await runPodToCompletion(place, 'with', pod([main], rest));
      expect([log, made.status?.phase]).toEqual(['up\n', 'Succeeded']);
    },
  },
  {
    what: 'activeDeadlineSeconds ends a pod',
    run: async (place) => {
      await place.create('Pod', 'late', {
        spec: pod([sleepContainer()], { activeDeadlineSeconds: 2, restartPolicy: 'Never' }),
      });
      const made = await place.untilIs('Pod', 'late', 'failed', ({ status }) => status?.phase === 'Failed');
      expect(made.status?.reason).toBe('DeadlineExceeded');
    },
  },
  {
    what: 'a pod’s status reports a missing image',
    run: async (place) => {
      const image = 'cke.lab/nothing:1';
      await place.create('Pod', 'none', { spec: pod([sleepContainer({ image, imagePullPolicy: 'Never' })]) });
      await place.untilIs('Pod', 'none', 'waits', (made) => containerWaitingReason(made) === 'ErrImageNeverPull');
      await place.create('Pod', 'pulls', { spec: pod([sleepContainer({ image: 'registry.invalid/nothing:1' })]) });
      await place.untilIs('Pod', 'pulls', 'waits', (made) =>
        /ErrImagePull|ImagePullBackOff/u.test(containerWaitingReason(made)),
      );
    },
  },
  {
    what: 'an ephemeral container can be added to a running pod',
    run: async (place) => {
      await startPod(place, 'plain', pod([sleepContainer()]));
      const debugging = {
        ...shellContainer('echo looked; ls /proc | grep -c "^[0-9]"'),
        name: 'look',
        targetContainerName: 'main',
      };
      await place.api.json({
        method: 'PATCH',
        path: `/api/v1/namespaces/${place.namespace}/pods/plain/ephemeralcontainers`,
        body: { spec: { ephemeralContainers: [debugging] } },
        contentType: 'application/strategic-merge-patch+json',
      });
      await place.untilIs('Pod', 'plain', 'the ephemeral container has ended', ({ status }) =>
        Boolean(status?.ephemeralContainerStatuses?.[0]?.state?.terminated),
      );
      expect(await logOf(place, 'plain', 'container=look')).toMatch(/^looked\n/u);
    },
  },
];
