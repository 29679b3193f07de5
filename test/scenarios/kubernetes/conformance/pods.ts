import type { V1Container, V1Pod, V1PodSpec } from '@kubernetes/client-node';
import { until } from '../../support/harness.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';

/** The client library's classes as plain object types, for use in request bodies. */
export type Container = Pick<V1Container, keyof V1Container>;
export type PodSpec = Pick<V1PodSpec, keyof V1PodSpec>;

export const busybox = 'cke.lab/busybox:1';
const echoImage = 'cke.lab/echo:1';

/** A container that runs a script. */
export function shellContainer(script: string, extra: Partial<Container> = {}): Container {
  return { name: 'main', image: busybox, command: ['sh', '-c', script], ...extra };
}

/** Probe timing. The long timeout keeps a slow response from counting as a failure. */
export const probeTiming = { periodSeconds: 1, timeoutSeconds: 30 };

/** A container that answers on port 8080 with the name of its pod. */
export function echoContainer(extra: Partial<Container> = {}): Container {
  const readinessProbe = { httpGet: { path: '/', port: 8080 }, ...probeTiming };
  return { name: 'echo', image: echoImage, ports: [{ name: 'http', containerPort: 8080 }], readinessProbe, ...extra };
}

export const sleepContainer = (extra: Partial<Container> = {}): Container => shellContainer('sleep 1000000', extra);

/** A pod spec with these containers and no termination grace period. */
export function pod(containers: Container[], extra: Partial<PodSpec> = {}): PodSpec {
  return { terminationGracePeriodSeconds: 0, ...extra, containers };
}

/** The template of a controller's pods. */
export function template(app: string, containers: Container[], extra: Partial<PodSpec> = {}) {
  return { metadata: { labels: { app } }, spec: pod(containers, extra) };
}

export const appSelector = (app: string) => ({ matchLabels: { app } });

export const isReady = ({ status }: V1Pod): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') ?? false;

/** Creates a pod and waits until it is Ready. */
export async function startPod(
  ns: CheckNamespace,
  name: string,
  spec: PodSpec,
  labels: Record<string, string> = {},
): Promise<V1Pod> {
  await ns.create('Pod', name, { metadata: { labels }, spec });
  return ns.untilIs('Pod', name, 'Ready', isReady);
}

/** Creates a pod and waits until it has ended. Returns the log of its container `main`, and the pod. */
export async function runPodToCompletion(
  ns: CheckNamespace,
  name: string,
  spec: PodSpec,
): Promise<{ log: string; pod: V1Pod }> {
  await ns.create('Pod', name, { spec: { restartPolicy: 'Never', ...spec } });
  const finished = await ns.untilIs('Pod', name, 'ended', ({ status }) =>
    ['Succeeded', 'Failed'].includes(status?.phase ?? ''),
  );
  return { log: await logOf(ns, name), pod: finished };
}

/** Runs a script in a new pod and returns its output. Throws if the script fails. */
export async function runInNewPod(ns: CheckNamespace, script: string, extra: Partial<Container> = {}): Promise<string> {
  const name = `ask-${Math.random().toString(36).slice(2, 8)}`;
  const { log, pod: finished } = await runPodToCompletion(ns, name, pod([shellContainer(script, extra)]));
  if (finished.status?.phase !== 'Succeeded') throw new Error(`${script} failed: ${log}`);
  return log.trim();
}

/** The log of a container. `query` is the query string for the API's log endpoint. */
export async function logOf(ns: CheckNamespace, name: string, query = 'container=main'): Promise<string> {
  const path = `/api/v1/namespaces/${ns.namespace}/pods/${name}/log?${query}`;
  const { status, text } = await ns.api.request({ path });
  if (status !== 200) throw new Error(`the log of ${name}: ${text}`);
  return text;
}

/** Waits until the log of a running container is exactly `wanted`. A container may be Ready before it has printed anything. */
export async function untilLog(ns: CheckNamespace, name: string, wanted: string): Promise<void> {
  const logMatches = async () => {
    const text = await logOf(ns, name);
    if (text === wanted) return true;
    throw new Error(`it is ${JSON.stringify(text)}, not ${JSON.stringify(wanted)}`);
  };
  await until(`the log of ${name}`, logMatches, waitOptions);
}

/** Runs a script in a running pod and returns its output. Throws if the script fails. */
export async function execInPod(ns: CheckNamespace, name: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await ns.kubectl('exec', name, '--', 'sh', '-c', script);
  if (code !== 0) throw new Error(`${script} in ${name} ended with ${code}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** Like `execInPod`, but retries until the script succeeds and `wanted` accepts its output. */
export function untilExecOutput(
  ns: CheckNamespace,
  name: string,
  script: string,
  wanted: (text: string) => boolean,
): Promise<string> {
  return until(
    `${script} in ${name}`,
    async () => {
      const text = await execInPod(ns, name, script);
      if (wanted(text)) return text;
      throw new Error(`it prints ${text}`);
    },
    { ...waitOptions, everyMilliseconds: 1500 },
  );
}

export const containerStatusOf = ({ status }: V1Pod, container = 'main') =>
  status?.containerStatuses?.find(({ name }) => name === container);

/** The reason why a container is waiting; empty if it is not waiting. */
export const containerWaitingReason = (current: V1Pod, container = 'main'): string =>
  containerStatusOf(current, container)?.state?.waiting?.reason ?? '';

/** Why a pod is unschedulable; empty if it is scheduled, or if the scheduler has not tried yet. */
const whyPending = ({ status }: V1Pod): string =>
  status?.conditions?.find(({ type, status: value }) => type === 'PodScheduled' && value === 'False')?.message ?? '';

/** Creates a pod, and waits until it is unschedulable with a message that contains `words`. */
export const createUnschedulablePod = (
  ns: CheckNamespace,
  name: string,
  spec: PodSpec,
  words: string,
): Promise<V1Pod> =>
  recreatePodUntil(ns, name, spec, {
    what: words,
    isExpected: (current) => whyPending(current).includes(words),
    needsRecreation: (current) => current.spec?.nodeName !== undefined,
  });

/** Waits until a previously unschedulable pod is scheduled and Ready. Recreates the pod from `spec` if it fails. */
export const untilPodScheduled = (ns: CheckNamespace, name: string, spec: PodSpec): Promise<V1Pod> =>
  recreatePodUntil(ns, name, spec, {
    what: 'Ready',
    isExpected: isReady,
    needsRecreation: ({ status }) => status?.phase === 'Failed',
  });

interface PodExpectation {
  /** Describes the expected state in the timeout error. */
  readonly what: string;
  readonly isExpected: (current: V1Pod) => boolean;
  readonly needsRecreation: (current: V1Pod) => boolean;
}

/**
 * Creates a pod and waits until `isExpected` accepts it. Recreates the pod whenever `needsRecreation` is true: the scheduler places a pod
 * only once, the kubelet admits or rejects it only once, and either may decide before it has seen the latest change to the Node.
 */
function recreatePodUntil(
  ns: CheckNamespace,
  name: string,
  spec: PodSpec,
  { what, isExpected, needsRecreation }: PodExpectation,
): Promise<V1Pod> {
  return until(
    `Pod ${name}: ${what}`,
    async () => {
      if (await ns.gone('Pod', name)) await ns.create('Pod', name, { spec });
      const current = await ns.read('Pod', name);
      if (isExpected(current)) return current;
      if (needsRecreation(current)) await ns.remove('Pod', name);
      throw new Error(`it says ${JSON.stringify(current.status)}`);
    },
    waitOptions,
  );
}
