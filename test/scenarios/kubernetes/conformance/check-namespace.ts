import { lab, until } from '../../support/harness.ts';
import type { Api, ConformanceRequest } from './api.ts';
import { Refused } from './api.ts';
import { apiVersionOf, isClusterWide, pathOf } from './kinds.ts';
import type { Kind, Kinds } from './kinds.ts';

type Body<K extends Kind> = Omit<Kinds[K], 'apiVersion' | 'kind'>;

/** The timeout and polling interval of every wait. The timeout is long enough for a busy machine. */
export const waitOptions = { seconds: 150, everyMilliseconds: 400 };

export type PatchType = 'merge' | 'strategic-merge' | 'json';

interface KubectlResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The namespace of one conformance check, plus the cluster-scoped objects that it creates. No two checks use the same names. */
export interface CheckNamespace {
  readonly api: Api;
  readonly namespace: string;
  /** A unique name for a cluster-scoped object. */
  uniqueName(name: string): string;
  create<K extends Kind>(kind: K, name: string, body: Body<K>): Promise<Kinds[K]>;
  read<K extends Kind>(kind: K, name: string): Promise<Kinds[K]>;
  list<K extends Kind>(kind: K, labels?: string): Promise<Kinds[K][]>;
  patch<K extends Kind>(kind: K, name: string, body: unknown, patchType?: PatchType): Promise<Kinds[K]>;
  /** `POST` to a subresource. */
  post<T>(kind: Kind, name: string, subresource: string, body: unknown): Promise<T>;
  remove(kind: Kind, name: string, options?: object): Promise<void>;
  /** True if the object does not exist, otherwise undefined. */
  gone(kind: Kind, name: string): Promise<true | undefined>;
  /** Tries to create an object that must be refused, and returns the refusal. Throws if the object is accepted. */
  createExpectingRefusal<K extends Kind>(kind: K, name: string, body: Body<K>): Promise<Refused>;
  /**
   * Waits until a dry run of creating the object is refused with a message that contains `words`. An API server takes a while to notice
   * new quotas, policies and webhooks.
   */
  untilRefused<K extends Kind>(kind: K, name: string, body: Body<K>, words: string): Promise<void>;
  /** Waits for an event about the object `name` whose `REASON: MESSAGE` contains `words`. */
  untilEvent(name: string, words: string): Promise<void>;
  /** Waits until `probe` accepts the object. On timeout, the error shows the object's last state. */
  untilIs<K extends Kind>(kind: K, name: string, what: string, probe: (object: Kinds[K]) => boolean): Promise<Kinds[K]>;
  kubectl(...args: string[]): Promise<KubectlResult>;
  /** Deletes the cluster-scoped objects and the namespace, without waiting until the namespace is gone. */
  cleanUp(): Promise<void>;
}

/** Creates the namespace for a check. Throws Refused. */
export async function createCheckNamespace(api: Api, labels: Record<string, string> = {}): Promise<CheckNamespace> {
  const created = await api.json<Kinds['Namespace']>({
    method: 'POST',
    path: '/api/v1/namespaces',
    body: {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { generateName: 'check-', labels: { check: 'yes', ...labels } },
    },
  });
  const namespace = created.metadata?.name ?? '';
  await waitForDefaultAccount(api, namespace);
  return checkNamespaceOf(api, namespace);
}

/** Waits for the namespace's default ServiceAccount: pods are refused until it exists. */
async function waitForDefaultAccount(api: Api, namespace: string): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
  await until(
    'the default account',
    async () => (await api.request({ path })).status === 200 || undefined,
    waitOptions,
  );
}

function checkNamespaceOf(api: Api, namespace: string): CheckNamespace {
  const clusterScopedPaths: string[] = [];
  const pathFor = (kind: Kind, name?: string, subresource?: string) =>
    pathOf(kind, { namespace, ...(name !== undefined && { name }), ...(subresource !== undefined && { subresource }) });
  const createRequest = (kind: Kind, name: string, body: Body<Kind>): ConformanceRequest => ({
    method: 'POST',
    path: pathFor(kind),
    body: { ...body, apiVersion: apiVersionOf(kind), kind, metadata: Object.assign({}, body.metadata, { name }) },
  });
  const ns: CheckNamespace = {
    api,
    namespace,
    uniqueName: (name) => `${namespace}-${name}`,
    create: <K extends Kind>(kind: K, name: string, body: Body<K>) => {
      if (isClusterWide(kind)) clusterScopedPaths.unshift(pathFor(kind, name));
      return api.json<Kinds[K]>(createRequest(kind, name, body));
    },
    read: <K extends Kind>(kind: K, name: string) => api.json<Kinds[K]>({ path: pathFor(kind, name) }),
    list: async <K extends Kind>(kind: K, labels = '') =>
      (await api.json<{ items: Kinds[K][] }>({ path: `${pathFor(kind)}?labelSelector=${encodeURIComponent(labels)}` }))
        .items,
    patch: <K extends Kind>(kind: K, name: string, body: unknown, patchType: PatchType = 'merge') =>
      api.json<Kinds[K]>({
        method: 'PATCH',
        path: pathFor(kind, name),
        body,
        contentType: `application/${patchType}-patch+json`,
      }),
    post: (kind, name, subresource, body) => api.json({ method: 'POST', path: pathFor(kind, name, subresource), body }),
    remove: async (kind, name, options) => {
      await api.json({ method: 'DELETE', path: pathFor(kind, name), ...(options && { body: options }) });
    },
    gone: async (kind, name) => (await api.request({ path: pathFor(kind, name) })).status === 404 || undefined,
    createExpectingRefusal: async <K extends Kind>(kind: K, name: string, body: Body<K>) => {
      const request = createRequest(kind, name, body);
      const answer = await api.request(request);
      if (answer.status < 300) throw new Error(`${kind} ${name} is accepted`);
      return new Refused(request, answer);
    },
    untilRefused: async <K extends Kind>(kind: K, name: string, body: Body<K>, words: string) => {
      const request = createRequest(kind, name, body);
      const refused = async () => {
        const { status, text } = await api.request({ ...request, path: `${request.path}?dryRun=All` });
        if (status >= 400 && text.includes(words)) return true;
        throw new Error(`${status}: ${text}`);
      };
      await until(`${kind} ${name} is refused: ${words}`, refused, waitOptions);
    },
    untilEvent: async (name, words) => {
      const path = `/api/v1/namespaces/${namespace}/events?fieldSelector=involvedObject.name%3D${name}`;
      const hasEvent = async () => {
        const { items } = await api.json<{ items: { reason: string; message: string }[] }>({ path });
        const events = items.map(({ reason, message }) => `${reason}: ${message}`);
        if (events.some((event) => event.includes(words))) return true;
        throw new Error(`there are ${JSON.stringify(events)}`);
      };
      await until(`an event about ${name}: ${words}`, hasEvent, waitOptions);
    },
    untilIs: (kind, name, what, probe) => untilIs(() => ns.read(kind, name), `${kind} ${name}: ${what}`, probe),
    kubectl: (...args) => lab.run('kubectl', ['--namespace', namespace, ...args]),
    cleanUp: async () => {
      for (const path of [...clusterScopedPaths, `/api/v1/namespaces/${namespace}`])
        await api.request({ method: 'DELETE', path });
    },
  };
  return ns;
}

async function untilIs<T extends object>(
  read: () => Promise<T>,
  what: string,
  probe: (object: T) => boolean,
): Promise<T> {
  return until(
    what,
    async () => {
      const object = await read();
      if (probe(object)) return object;
      throw new Error(`its last state is ${JSON.stringify('status' in object ? object.status : object)}`);
    },
    waitOptions,
  );
}
