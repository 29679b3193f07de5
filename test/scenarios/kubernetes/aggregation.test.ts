import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { stringify } from 'yaml';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import type { KubernetesObject } from '../../../cluster/resources/kubernetes-object.ts';
import { writeAtomically } from '../../../lab/state.ts';
import { newIdentity } from '../support/api-client.ts';
import { declaredNames } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { labHostAddress, startServerOnLabHost } from '../support/outside-server.ts';
import type { OutsideServer } from '../support/outside-server.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { cke, cluster, kubectl, lab, reconcile, until } from '../support/harness.ts';

const group = 'weather.example.com';
const apiService = `v1.${group}`;
const service = { name: 'weather', namespace: 'default' };
const pollOptions = { seconds: 120, everyMilliseconds: 1000 };

/** What kube-apiserver publishes for aggregated API servers: the front proxy's CA and its allowed names. */
interface FrontProxyConfig {
  /** The CA certificate, in PEM format. */
  readonly authority: string;
  readonly names: readonly string[];
}

/** The users named in the headers of forwarded requests. `proxyName` is the common name in the front proxy's certificate. */
const forwardedUsers: { user: string; groups: string; proxyName: string }[] = [];

const header = (request: IncomingMessage, name: string): string => String(request.headers[name] ?? '');

/** Serves an API with a single kind. It trusts the user headers only if the client presents the front proxy's certificate. */
function createHandler({ names }: FrontProxyConfig) {
  return (request: IncomingMessage) => {
    const { socket, url = '' } = request;
    const proxyName =
      socket instanceof TLSSocket && socket.authorized ? socket.getPeerCertificate().subject?.CN : undefined;
    if (typeof proxyName !== 'string' || !names.includes(proxyName))
      return { status: 401, body: { message: 'who are you?' } };
    const [path = ''] = url.split('?');
    if (path.endsWith('/reports')) {
      const user = header(request, 'x-remote-user');
      forwardedUsers.push({ user, groups: header(request, 'x-remote-group'), proxyName });
      const metadata = { name: 'today', namespace: 'default' };
      return {
        status: 200,
        body: {
          ...typeMetaOf('ReportList'),
          metadata: {},
          items: [{ ...typeMetaOf('Report'), metadata, spec: { for: user } }],
        },
      };
    }
    const resource = {
      name: 'reports',
      singularName: 'report',
      namespaced: true,
      kind: 'Report',
      verbs: ['get', 'list'],
    };
    if (path === `/apis/${group}/v1`)
      return {
        status: 200,
        body: { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: `${group}/v1`, resources: [resource] },
      };
    return { status: 404, body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', code: 404 } };
  };
}

const typeMetaOf = (kind: string) => ({ apiVersion: `${group}/v1`, kind });

async function frontProxyConfig(): Promise<FrontProxyConfig> {
  const args = ['configmap', 'extension-apiserver-authentication', '--namespace', 'kube-system', '--output', 'json'];
  const { data } = fromJson<{ data: Record<string, string> }>(await kubectl('get', ...args));
  return {
    authority: data['requestheader-client-ca-file'] ?? '',
    names: fromJson<string[]>(data['requestheader-allowed-names'] ?? '[]'),
  };
}

/** The Temporal worker writes the Service's certificate into the Secret, and the CA into the APIService. No pod backs the Service. */
const aggregationObjects = (port: number): KubernetesObject[] => [
  {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'weather-tls', annotations: { 'cke.cybozu.com/issue-cert': service.name } },
  },
  {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: service.name },
    spec: { ports: [{ name: 'https', port: 443 }] },
  },
  {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: service.name, labels: { 'kubernetes.io/service-name': service.name } },
    addressType: 'IPv4',
    endpoints: [{ addresses: [labHostAddress()], conditions: { ready: true } }],
    ports: [{ name: 'https', port }],
  },
  {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: apiService, annotations: { 'cke.cybozu.com/inject-cacert': 'true' } },
    spec: { group, version: 'v1', service, groupPriorityMinimum: 1000, versionPriority: 10 },
  },
];

const manifestPath = () => join(lab.paths.directory, 'aggregation.yaml');

async function setResources(wanted: readonly KubernetesObject[]): Promise<OperationReport> {
  writeAtomically(manifestPath(), wanted.map((object) => stringify(object)).join('---\n'));
  const result = await cke('resource', 'set', manifestPath(), '--wait', '--cluster', cluster, '--output', 'json');
  expect(result.code, result.stderr).toBe(0);
  return fromJson<OperationReport>(result.stdout);
}

/** The certificate and key that the Temporal worker has issued for the Service, in PEM format. */
async function issuedPair(): Promise<{ cert: string; key: string }> {
  const { data } = fromJson<{ data: Record<string, string> }>(
    await kubectl('get', 'secret', 'weather-tls', '--output', 'json'),
  );
  const pem = (name: string) => Buffer.from(data[name] ?? '', 'base64').toString();
  return { cert: pem('tls.crt'), key: pem('tls.key') };
}

/** Calls the aggregated server directly with a user header, with or without a client certificate. Returns the HTTP status. */
function callDirectly(port: number, identity: { cert?: string; key?: string }): Promise<number> {
  return new Promise((resolve, reject) => {
    const options = { ...identity, rejectUnauthorized: false, agent: false, headers: { 'X-Remote-User': 'root' } };
    const outgoing = httpsRequest(
      `https://${labHostAddress()}:${port}/apis/${group}/v1/reports`,
      options,
      (response) => {
        response.resume();
        resolve(response.statusCode ?? 0);
      },
    );
    outgoing.on('error', reject).end();
  });
}

describe('an aggregated API server', () => {
  let server: OutsideServer | undefined;
  beforeAll(async () => {
    await ensureCluster();
    const [secret = aggregationObjects(0)[0]] = aggregationObjects(0);
    if (secret !== undefined) await setResources([secret]);
    const proxy = await frontProxyConfig();
    const tls = { ...(await issuedPair()), ca: proxy.authority, requestCert: true, rejectUnauthorized: false };
    server = await startServerOnLabHost(createHandler(proxy), tls);
    expect(await setResources(aggregationObjects(server.port))).toMatchObject({ failed: [], blockers: [] });
    await kubectl('wait', `apiservice/${apiService}`, '--for=condition=Available', '--timeout=120s');
  });
  afterAll(async () => {
    await cke('resource', 'delete', '--file', manifestPath(), '--cluster', cluster);
    const gone = async () => (await lab.run('kubectl', ['get', 'apiservice', apiService])).code === 1 || undefined;
    await until('the APIService is gone', gone, pollOptions);
    await server?.stop();
    await ensureCluster();
  });

  test('is reachable through every API server, and kubectl treats its kind like any other', async () => {
    for (const name of declaredNames.filter((node) => node.startsWith('cp-'))) {
      const url = `https://${lab.node(name).address}:6443`;
      const listed = async () => {
        const { code, stdout, stderr } = await lab.run('kubectl', [
          '--server',
          url,
          'get',
          `reports.${group}`,
          '--output',
          'name',
        ]);
        if (code !== 0) throw new Error(stderr);
        return stdout.trim();
      };
      expect(await until(`a list of reports through ${name}`, listed, pollOptions)).toBe(`report.${group}/today`);
    }
    expect(await kubectl('api-resources', `--api-group=${group}`)).toContain('Report');
  });

  test('gets the user’s identity from the front proxy, after verifying the proxy’s certificate', async () => {
    const { names } = await frontProxyConfig();
    forwardedUsers.length = 0;
    await kubectl('get', `reports.${group}`, '--as', 'alice', '--as-group', 'system:masters');
    const [last] = forwardedUsers.slice(-1);
    expect(last).toEqual({ user: 'alice', groups: expect.stringContaining('system:masters'), proxyName: names[0] });
    const refused = await lab.run('kubectl', ['get', `reports.${group}`, '--as', 'bob']);
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('cannot list resource "reports"')]);
    expect(
      forwardedUsers.map(({ user }) => user),
      'an unauthorised request is not forwarded',
    ).not.toContain('bob');
  });

  test('refuses direct requests, both without a certificate and with an administrator’s certificate', async () => {
    const { port = 0 } = server ?? {};
    const { cert, key } = await newIdentity();
    expect(await callDirectly(port, {})).toBe(401);
    expect(await callDirectly(port, { cert, key })).toBe(401);
  });

  test('while the aggregated server is down, the rest of the cluster stays healthy', async () => {
    await server?.stop();
    await kubectl('wait', `apiservice/${apiService}`, '--for=condition=Available=False', '--timeout=120s');
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    expect(await kubectl('get', '--raw', '/readyz')).toBe('ok');
    server = undefined;
  });
});
