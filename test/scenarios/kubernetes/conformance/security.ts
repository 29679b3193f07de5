import { expect } from 'vitest';
import type { Check } from './check.ts';
import {
  runPodToCompletion,
  runInNewPod,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  containerStatusOf,
  containerWaitingReason,
  execInPod,
} from './pods.ts';

const memoryLimit = 'cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';
const cpuLimit = 'cut -d" " -f1 /sys/fs/cgroup/cpu.max 2>/dev/null || cat /sys/fs/cgroup/cpu/cpu.cfs_quota_us';

export const security: Check[] = [
  {
    what: 'runAsUser, runAsGroup, supplementalGroups and fsGroup set the user and groups of a process',
    run: async (ns) => {
      const securityContext = { runAsUser: 1234, runAsGroup: 2345, fsGroup: 3456, supplementalGroups: [4567] };
      const volumes = [{ name: 'disk', emptyDir: {} }];
      const script = 'id -u; id -g; id -G; touch /disk/file; stat -c "%u %g" /disk/file';
      const main = shellContainer(script, { volumeMounts: [{ name: 'disk', mountPath: '/disk' }] });
      const { log } = await runPodToCompletion(ns, 'somebody', pod([main], { securityContext, volumes }));
      const [user, group, groups = '', file] = log.trim().split('\n');
      expect([user, group, file]).toEqual(['1234', '2345', '1234 3456']);
      expect(groups.split(' ').sort()).toEqual(['2345', '3456', '4567']);
    },
  },
  {
    what: 'runAsNonRoot: an image that runs as root does not start',
    run: async (ns) => {
      await ns.create('Pod', 'root', { spec: pod([sleepContainer()], { securityContext: { runAsNonRoot: true } }) });
      const waiting = await ns.untilIs(
        'Pod',
        'root',
        'waits',
        (current) => containerWaitingReason(current) === 'CreateContainerConfigError',
      );
      expect(containerStatusOf(waiting)?.state?.waiting?.message).toContain('runAsNonRoot');
    },
  },
  {
    what: 'readOnlyRootFilesystem: only volumes are writable',
    run: async (ns) => {
      const script = 'touch /file 2>&1 || true; touch /disk/file && echo written';
      const main = shellContainer(script, {
        securityContext: { readOnlyRootFilesystem: true },
        volumeMounts: [{ name: 'disk', mountPath: '/disk' }],
      });
      const { log } = await runPodToCompletion(ns, 'fixed', pod([main], { volumes: [{ name: 'disk', emptyDir: {} }] }));
      expect(log).toMatch(/Read-only file system\nwritten\n$/u);
    },
  },
  {
    what: 'capabilities can be dropped and added, and allowPrivilegeEscalation false sets NoNewPrivs',
    run: async (ns) => {
      const script = 'grep -E "^(CapEff|NoNewPrivs)" /proc/self/status | tr -d "\\t"';
      const dropAll = { securityContext: { capabilities: { drop: ['ALL'] }, allowPrivilegeEscalation: false } };
      expect(await runInNewPod(ns, script, dropAll)).toBe('CapEff:0000000000000000\nNoNewPrivs:1');
      const addOne = { securityContext: { capabilities: { drop: ['ALL'], add: ['NET_BIND_SERVICE'] } } };
      expect(await runInNewPod(ns, script, addOne)).toBe('CapEff:0000000000000400\nNoNewPrivs:0');
    },
  },
  {
    what: 'a privileged container sees the devices of its node; an unprivileged container does not',
    run: async (ns) => {
      const count = 'ls /dev | wc -l';
      const [plain, privileged] = await Promise.all([
        runInNewPod(ns, count),
        runInNewPod(ns, count, { securityContext: { privileged: true } }),
      ]);
      expect(Number(privileged)).toBeGreaterThan(Number(plain));
    },
  },
  {
    what: 'the runtime’s default seccomp profile applies when requested, and not to an Unconfined container',
    run: async (ns) => {
      const securityContext = { seccompProfile: { type: 'RuntimeDefault' } };
      const script = 'grep "^Seccomp:" /proc/self/status | tr -d "\\t"';
      expect(await runInNewPod(ns, script, { securityContext })).toBe('Seccomp:2');
      const unconfined = { securityContext: { seccompProfile: { type: 'Unconfined' } } };
      expect(await runInNewPod(ns, script, unconfined)).toBe('Seccomp:0');
    },
  },
  {
    what: 'containers see each other’s processes only with shareProcessNamespace',
    run: async (ns) => {
      const containers = [sleepContainer(), shellContainer('exec sleep 1234567', { name: 'other' })];
      const countOtherProcesses = 'ps | grep -c "[s]leep 1234567" || true';
      await Promise.all([
        startPod(ns, 'shared', pod(containers, { shareProcessNamespace: true })),
        startPod(ns, 'own', pod(containers)),
      ]);
      expect([
        await execInPod(ns, 'shared', countOtherProcesses),
        await execInPod(ns, 'own', countOtherProcesses),
      ]).toEqual(['1', '0']);
    },
  },
  {
    what: 'memory and CPU limits are set on the container’s cgroup, and determine the QoS class',
    run: async (ns) => {
      const resources = { limits: { memory: '32Mi', cpu: '200m' } };
      const { log, pod: finished } = await runPodToCompletion(
        ns,
        'limited',
        pod([shellContainer(`${memoryLimit}; ${cpuLimit}`, { resources })]),
      );
      expect(log.trim().split('\n')).toEqual([String(32 * 1024 * 1024), '20000']);
      expect(finished.status?.qosClass).toBe('Guaranteed');
      const burstable = await runPodToCompletion(
        ns,
        'burstable',
        pod([shellContainer('true', { resources: { requests: { cpu: '1m' } } })]),
      );
      expect(burstable.pod.status?.qosClass).toBe('Burstable');
    },
  },
  {
    what: 'a container that exceeds its memory limit is OOM-killed',
    run: async (ns) => {
      const resources = { limits: { memory: '20Mi' } };
      const { pod: killed } = await runPodToCompletion(
        ns,
        'greedy',
        pod([shellContainer('exec tail /dev/zero', { resources })]),
      );
      expect(containerStatusOf(killed)?.state?.terminated).toMatchObject({ reason: 'OOMKilled', exitCode: 137 });
    },
  },
  {
    what: 'a safe sysctl is set for the pod alone; the kubelet refuses an unsafe sysctl',
    run: async (ns) => {
      const sysctl = (name: string, value: string) => ({ securityContext: { sysctls: [{ name, value }] } });
      const script = 'cat /proc/sys/net/ipv4/ip_unprivileged_port_start';
      const { log } = await runPodToCompletion(
        ns,
        'safe',
        pod([shellContainer(script)], sysctl('net.ipv4.ip_unprivileged_port_start', '77')),
      );
      expect(log).toBe('77\n');
      await ns.create('Pod', 'unsafe', { spec: pod([sleepContainer()], sysctl('net.ipv4.ip_forward', '1')) });
      const failedPod = await ns.untilIs('Pod', 'unsafe', 'failed', ({ status }) => status?.phase === 'Failed');
      expect(failedPod.status?.reason).toBe('SysctlForbidden');
    },
  },
];
