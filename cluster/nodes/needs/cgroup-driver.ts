import { cgroupDriverOf, type ContainerdConfig, setCgroupDriver } from './containerd-config.ts';
import type { CgroupDriver, NodeFacts, RuntimeFacts } from './facts.ts';
import { isOldRuntime } from './old-runtimes.ts';
import type { NodeRequirements } from './requirements.ts';
import { advice, commands, type UnmetRequirement } from './unmet-requirement.ts';

/** The runtime behind a CRI socket, if this program knows it. */
export function runtimeOf(criSocket: string): 'containerd' | 'crio' | undefined {
  return (['containerd', 'crio'] as const).find((name) => criSocket.endsWith(`/${name}/${name}.sock`));
}

/** containerd's configuration; undefined if it can't be read. */
export function containerdConfigOf({
  files: [main, ...imported],
  version,
}: RuntimeFacts): ContainerdConfig | undefined {
  const major = version === undefined || isOldRuntime(`containerd://${version}`) ? 1 : 2;
  return main && { files: [main, ...imported], major };
}

/**
 * Why a kubelet with the declared driver could run no pod on this containerd, and what to do. containerd 2 can't be the reason: it tells
 * the kubelet its driver, and the kubelet then ignores the declared one.
 */
export function cgroupDriverConflict(
  runtime: RuntimeFacts,
  { declared, node }: { declared: CgroupDriver | undefined; node: string },
): { got: string; want: string; fix: string } | undefined {
  const config = containerdConfigOf(runtime);
  if (declared === undefined || config?.major !== 1 || cgroupDriverOf(config) === declared) return undefined;
  const switchRuntime = `to switch containerd to ${declared}: cke-client nodes prepare cluster.yaml ${node} --drain; or `;
  return {
    got: `containerd has ${cgroupDriverOf(config)}`,
    want: `${declared}, the declared cgroupDriver`,
    fix: declared === 'systemd' && runtime.init !== 'systemd' ? undeclare : switchRuntime + undeclare,
  };
}

const undeclare = 'remove cgroupDriver from the kubelet’s options, so that the kubelet gets the runtime’s driver';

/** Reports a runtime whose cgroup driver is not the wanted one. Pods keep their driver, so a node in service has to be drained. */
export function unmetCgroupDriverRequirements(
  { runtime, running }: Pick<NodeFacts, 'running'> & { runtime: RuntimeFacts },
  { cgroupDriver: { declared, overridden, systemdOn }, criSocket }: NodeRequirements,
): UnmetRequirement[] {
  const config = runtimeOf(criSocket) === 'containerd' ? containerdConfigOf(runtime) : undefined;
  if (overridden === 'tolerated' && config?.major !== 1) return [];
  const hasSystemd = runtime.init === 'systemd';
  if (declared === 'systemd' && !hasSystemd)
    return [{ what: 'cgroupDriver is systemd, but the node does not run systemd', cure: advice(undeclare) }];
  if (config === undefined) return [];
  const isNew = running.length === 0;
  const prefersSystemd = systemdOn === 'all nodes' || (systemdOn === 'new nodes' && isNew);
  const found = cgroupDriverOf(config);
  const wanted = declared ?? (hasSystemd ? (prefersSystemd ? 'systemd' : found) : 'cgroupfs');
  if (found === wanted) return [];
  const { draft, activate } = setCgroupDriver(config, wanted);
  const harmless = [...draft, 'docker --version && ctr --version'];
  return [
    {
      what: `containerd’s cgroup driver is ${found}, want ${wanted}${declared === undefined ? '' : ' as declared'}`,
      cure: isNew
        ? commands(...draft, ...activate)
        : {
            by: 'commands on a drained node',
            commands: [...harmless, ...endPods, ...activate],
            harmless: harmless.length,
          },
    },
  ];
}

const ctr = 'ctr --namespace k8s.io tasks';
const runningTasks = `${ctr} list | awk '$3 == "RUNNING" {print $1}'`;

/** A process may exit between the listing and the signal, so the result of `kill` is ignored. */
const signalTasks = (signal: string) =>
  `${runningTasks} | xargs -r -n 1 ${ctr} kill --signal ${signal}; ` +
  `for second in $(seq 30); do ${ctr} list | grep -q RUNNING || break; sleep 1; done`;

/** Ends the pods that a drain leaves. The kubelet is removed, so that reconcile creates it again with the runtime's new driver. */
const endPods = [
  'docker rm --force kubelet',
  signalTasks('SIGTERM'),
  signalTasks('SIGKILL'),
  `tasks=$(${ctr} list) && ! echo "$tasks" | grep RUNNING`,
];
