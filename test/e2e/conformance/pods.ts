import type { V1Container, V1Pod, V1PodSpec } from '@kubernetes/client-node';
import { until } from '../story.ts';
import { patience } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';

/** The client library's classes as plain object types, for use in request bodies. */
export type Container = Pick<V1Container, keyof V1Container>;
export type PodSpec = Pick<V1PodSpec, keyof V1PodSpec>;

export const busybox = 'cke.lab/busybox:1';
const echo = 'cke.lab/echo:1';

/** A container that runs a script. */
export function shellContainer(script: string, extra: Partial<Container> = {}): Container {
  return { name: 'main', image: busybox, command: ['sh', '-c', script], ...extra };
}

/** Probe timing. The long timeout keeps a slow response from counting as a failure. */
export const probeTiming = { periodSeconds: 1, timeoutSeconds: 30 };

/** A container that answers on port 8080 with the name of its pod. */
export function echoContainer(extra: Partial<Container> = {}): Container {
  const readinessProbe = { httpGet: { path: '/', port: 8080 }, ...probeTiming };
  return { name: 'echo', image: echo, ports: [{ name: 'http', containerPort: 8080 }], readinessProbe, ...extra };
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

export const selecting = (app: string) => ({ matchLabels: { app } });

export const isReady = ({ status }: V1Pod): boolean =>
  status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false;

/** Creates a pod and waits until it is Ready. */
export async function startPod(
  place: CheckNamespace,
  name: string,
  spec: PodSpec,
  labels: Record<string, string> = {},
): Promise<V1Pod> {
  await place.create('Pod', name, { metadata: { labels }, spec });
  return place.untilIs('Pod', name, 'Ready', isReady);
}

/** Creates a pod and waits until it has ended. Returns the log of its container `main`, and the pod. */
export async function runPodToCompletion(
  place: CheckNamespace,
  name: string,
  spec: PodSpec,
): Promise<{ log: string; pod: V1Pod }> {
  await place.create('Pod', name, { spec: { restartPolicy: 'Never', ...spec } });
  const made = await place.untilIs('Pod', name, 'ended', ({ status }) =>
    ['Succeeded', 'Failed'].includes(status?.phase ?? ''),
  );
  return { log: await logOf(place, name), pod: made };
}

/** Runs a script in a new pod and returns its output. Throws if the script fails. */
export async function runInNewPod(
  place: CheckNamespace,
  script: string,
  extra: Partial<Container> = {},
): Promise<string> {
  const name = `ask-${Math.random().toString(36).slice(2, 8)}`;
  const { log, pod: made } = await runPodToCompletion(place, name, pod([shellContainer(script, extra)]));
  if (made.status?.phase !== 'Succeeded') throw new Error(`${script} failed: ${log}`);
  return log.trim();
}

/** The log of a container. `query` is the query string for the API's log endpoint. */
export async function logOf(place: CheckNamespace, name: string, query = 'container=main'): Promise<string> {
  const path = `/api/v1/namespaces/${place.namespace}/pods/${name}/log?${query}`;
  const { status, text } = await place.api.ask({ path });
  if (status !== 200) throw new Error(`the log of ${name}: ${text}`);
  return text;
}

/** Waits until the log of a running container is exactly `wanted`: the container may be Ready before it prints. */
export async function untilLog(place: CheckNamespace, name: string, wanted: string): Promise<void> {
  const printed = async () => {
    const text = await logOf(place, name);
    if (text === wanted) return true;
    throw new Error(`it is ${JSON.stringify(text)}, not ${JSON.stringify(wanted)}`);
  };
  await until(`the log of ${name}`, printed, patience);
}

/** Runs a script in a running pod and returns its output. Throws if the script fails. */
export async function execInPod(place: CheckNamespace, name: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await place.kubectl('exec', name, '--', 'sh', '-c', script);
  if (code !== 0) throw new Error(`${script} in ${name} ended with ${code}: ${stdout}${stderr}`);
  return stdout.trim();
}

/** Like `execInPod`, but retries until the script succeeds and `wanted` accepts its output. */
export function untilExecOutput(
  place: CheckNamespace,
  name: string,
  script: string,
  wanted: (text: string) => boolean,
): Promise<string> {
  return until(
    `${script} in ${name}`,
    async () => {
      const text = await execInPod(place, name, script);
      if (wanted(text)) return text;
      throw new Error(`it prints ${text}`);
    },
    { ...patience, everyMilliseconds: 1500 },
  );
}

export const statusOf = ({ status }: V1Pod, container = 'main') =>
  status?.containerStatuses?.find(({ name }) => name === container);

/** The reason why a container is waiting; empty if it is not waiting. */
export const containerWaitingReason = (made: V1Pod, container = 'main'): string =>
  statusOf(made, container)?.state?.waiting?.reason ?? '';

/** Why a pod is unschedulable; empty if it is scheduled, or if the scheduler has not tried yet. */
const whyPending = ({ status }: V1Pod): string =>
  status?.conditions?.find(({ type, status: is }) => type === 'PodScheduled' && is === 'False')?.message ?? '';

/** Creates a pod, and waits until it is unschedulable with a message that contains `words`. */
export const createUnschedulablePod = (
  place: CheckNamespace,
  name: string,
  spec: PodSpec,
  words: string,
): Promise<V1Pod> =>
  recreatePodUntil(place, name, spec, {
    what: words,
    right: (made) => whyPending(made).includes(words),
    wrong: (made) => made.spec?.nodeName !== undefined,
  });

/** Waits until a previously unschedulable pod is scheduled and Ready. */
export const untilPodScheduled = (place: CheckNamespace, name: string, spec: PodSpec): Promise<V1Pod> =>
  recreatePodUntil(place, name, spec, {
    what: 'Ready',
    right: isReady,
    wrong: ({ status }) => status?.phase === 'Failed',
  });

interface Outcome {
  readonly what: string;
  readonly right: (made: V1Pod) => boolean;
  readonly wrong: (made: V1Pod) => boolean;
}

/**
 * Creates a pod and waits until `right` accepts it. Recreates the pod whenever `wrong` is true: the scheduler and the kubelet decide about
 * a pod only once, and may not have seen the latest change to the Node by then.
 */
function recreatePodUntil(
  place: CheckNamespace,
  name: string,
  spec: PodSpec,
  { what, right, wrong }: Outcome,
): Promise<V1Pod> {
  return until(
    `Pod ${name}: ${what}`,
    async () => {
      if (await place.gone('Pod', name)) await place.create('Pod', name, { spec });
      const made = await place.read('Pod', name);
      if (right(made)) return made;
      if (wrong(made)) await place.remove('Pod', name);
      throw new Error(`it says ${JSON.stringify(made.status)}`);
    },
    patience,
  );
}
