import { expect } from 'vitest';
import { declaredNames, workerNames } from '../../support/declaration.ts';
import { lab, until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import type { Kinds } from './kinds.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import {
  probeTiming,
  echoContainer,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  untilExecOutput,
  execInPod,
} from './pods.ts';

const [clientNode = '', otherNode = ''] = workerNames;
/** Uses `timeout`, because `wget -T` crashes in this busybox. */
const wgetCommand = (address: string) => `timeout 5 wget -qO- http://${address}/`;

const startClientPod = (ns: CheckNamespace) =>
  startPod(ns, 'client', pod([sleepContainer()], { nodeName: clientNode }));
const startBackendPod = (ns: CheckNamespace, name: string, nodeName = otherNode) =>
  startPod(ns, name, pod([echoContainer()], { nodeName }), { app: 'web' });

const ports = [{ name: 'http', port: 80, targetPort: 8080 }];
const selector = { app: 'web' };

/** Sends `times` requests and returns the names of the pods that responded. */
async function whoAnswers(ns: CheckNamespace, address: string, times: number): Promise<string[]> {
  const text = await execInPod(ns, 'client', `for i in $(seq ${times}); do ${wgetCommand(address)} || true; done`);
  return [...new Set(text.split('\n').map((line) => line.split(' ')[0] ?? ''))].filter(Boolean).sort();
}

const clusterIpOf = async (ns: CheckNamespace, name: string) => (await ns.read('Service', name)).spec?.clusterIP ?? '';

export const services: Check[] = [
  {
    what: 'a pod has its own address, and reaches pods on the same node and on another node',
    run: async (ns) => {
      const [client, near, far] = await Promise.all([
        startClientPod(ns),
        startBackendPod(ns, 'near', clientNode),
        startPod(
          ns,
          'far',
          pod([shellContainer('while true; do nc -l -p 9000 -e sh -c "echo hello; sleep 1"; done')], {
            nodeName: otherNode,
          }),
        ),
      ]);
      await untilExecOutput(
        ns,
        'client',
        wgetCommand(`${near.status?.podIP}:8080`),
        (text) => text === 'near answers GET /',
      );
      await untilExecOutput(ns, 'client', `nc -w 3 ${far.status?.podIP} 9000`, (text) => text === 'hello');
      expect(client.status?.podIP).not.toBe(client.status?.hostIP);
    },
  },
  {
    what: 'a ClusterIP Service spreads requests over all of its pods, and a pod reaches itself through a Service',
    run: async (ns) => {
      await ns.create('Service', 'web', { spec: { selector, ports } });
      await Promise.all([startClientPod(ns), startBackendPod(ns, 'a', clientNode), startBackendPod(ns, 'b')]);
      const address = await clusterIpOf(ns, 'web');
      await untilAnswers(ns, address, ['a', 'b']);
      await ns.create('Service', 'self', {
        spec: { selector: { app: 'self' }, ports: [{ port: 80, targetPort: 9000 }] },
      });
      const serving = shellContainer('mkdir /tmp/www; echo me >/tmp/www/index.html; httpd -f -p 9000 -h /tmp/www');
      await startPod(ns, 'self', pod([serving]), { app: 'self' });
      await untilExecOutput(ns, 'self', wgetCommand(await clusterIpOf(ns, 'self')), (text) => text === 'me');
    },
  },
  {
    what: 'a NodePort Service answers on every node',
    run: async (ns) => {
      await Promise.all([startClientPod(ns), startBackendPod(ns, 'web')]);
      const { spec } = await ns.create('Service', 'web', { spec: { type: 'NodePort', selector, ports } });
      const port = spec?.ports?.[0]?.nodePort;
      for (const name of declaredNames)
        await untilExecOutput(
          ns,
          'client',
          wgetCommand(`${lab.node(name).address}:${port}`),
          (text) => text === 'web answers GET /',
        );
    },
  },
  {
    what: 'externalTrafficPolicy Local: only nodes that run a pod of the Service respond on the NodePort',
    run: async (ns) => {
      const spec = { type: 'NodePort', externalTrafficPolicy: 'Local', selector, ports };
      const service = await ns.create('Service', 'web', { spec });
      const address = (name: string) => `http://${lab.node(name).address}:${service.spec?.ports?.[0]?.nodePort}/`;
      await Promise.all([startClientPod(ns), startBackendPod(ns, 'web')]);
      const fetchFrom = (name: string) => fetch(address(name), { signal: AbortSignal.timeout(10_000) });
      const answer = async () => (await fetchFrom(otherNode)).text();
      expect(await until('an answer from the node that runs the pod', answer, waitOptions)).toContain('web answers');
      await untilProxyKnowsService(ns, ['web']);
      await expect(fetchFrom(clientNode)).rejects.toThrow();
    },
  },
  {
    what: 'sessionAffinity ClientIP: a client stays with one pod',
    run: async (ns) => {
      await ns.create('Service', 'web', { spec: { sessionAffinity: 'ClientIP', selector, ports } });
      await Promise.all([startClientPod(ns), startBackendPod(ns, 'a', clientNode), startBackendPod(ns, 'b')]);
      const address = await clusterIpOf(ns, 'web');
      await untilProxyKnowsService(ns, ['a', 'b']);
      expect(await whoAnswers(ns, address, 12)).toHaveLength(1);
    },
  },
  {
    what: 'a Service with several named ports routes each to the right container port',
    run: async (ns) => {
      const namedPorts = [
        { name: 'one', port: 81, targetPort: 'http' },
        { name: 'two', port: 82, targetPort: 'other' },
      ];
      await ns.create('Service', 'web', { spec: { selector, ports: namedPorts } });
      const other = echoContainer({ name: 'other', env: [{ name: 'PORT', value: '9090' }] });
      const second = {
        ...other,
        ports: [{ name: 'other', containerPort: 9090 }],
        readinessProbe: { httpGet: { port: 'other' } },
      };
      await Promise.all([startClientPod(ns), startPod(ns, 'web', pod([echoContainer(), second]), selector)]);
      const address = await clusterIpOf(ns, 'web');
      for (const port of [81, 82])
        await untilExecOutput(ns, 'client', wgetCommand(`${address}:${port}`), (text) => text === 'web answers GET /');
    },
  },
  {
    what: 'a Service without a selector routes to the addresses in its EndpointSlice',
    run: async (ns) => {
      await ns.create('Service', 'no-selector', { spec: { ports } });
      const [, backendPod] = await Promise.all([startClientPod(ns), startBackendPod(ns, 'web')]);
      await ns.create('EndpointSlice', 'no-selector', {
        metadata: { labels: { 'kubernetes.io/service-name': 'no-selector' } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [backendPod.status?.podIP ?? ''], conditions: { ready: true } }],
        ports: [{ name: 'http', port: 8080 }],
      });
      await untilExecOutput(
        ns,
        'client',
        wgetCommand(await clusterIpOf(ns, 'no-selector')),
        (text) => text === 'web answers GET /',
      );
    },
  },
  {
    what: 'a Service is reachable over UDP',
    run: async (ns) => {
      await startClientPod(ns);
      const name = 'kubernetes.default.svc.cluster.local';
      const path = '/api/v1/namespaces/kube-system/services/cluster-dns';
      const { spec } = await ns.api.json<Kinds['Service']>({ path });
      expect(spec?.ports?.map(({ protocol }) => protocol)).toContain('UDP');
      await untilExecOutput(ns, 'client', `nslookup -type=a ${name} ${spec?.clusterIP}`, (text) =>
        text.includes('10.96.0.1'),
      );
    },
  },
  {
    what: 'internalTrafficPolicy Local: a Service is unreachable from a node that runs none of its pods',
    run: async (ns) => {
      await ns.create('Service', 'web', { spec: { internalTrafficPolicy: 'Local', selector, ports } });
      await Promise.all([
        startClientPod(ns),
        startBackendPod(ns, 'web'),
        startPod(ns, 'local-client', pod([sleepContainer()], { nodeName: otherNode })),
      ]);
      const address = await clusterIpOf(ns, 'web');
      await untilExecOutput(ns, 'local-client', wgetCommand(address), (text) => text === 'web answers GET /');
      await untilProxyKnowsService(ns, ['web']);
      expect(await whoAnswers(ns, address, 2)).toEqual([]);
    },
  },
  {
    what: 'an EndpointSlice follows pod readiness; publishNotReadyAddresses also publishes pods that are not Ready',
    run: async (ns) => {
      await ns.create('Service', 'web', { spec: { selector, ports } });
      await ns.create('Service', 'publish-not-ready', { spec: { selector, ports, publishNotReadyAddresses: true } });
      const readinessProbe = { exec: { command: ['test', '-e', '/tmp/ready'] }, ...probeTiming };
      await ns.create('Pod', 'web', {
        metadata: { labels: selector },
        spec: pod([sleepContainer({ readinessProbe })]),
      });
      await untilEndpointReadiness(ns, 'publish-not-ready', [true]);
      await untilEndpointReadiness(ns, 'web', [false]);
      await untilExecOutput(ns, 'web', 'touch /tmp/ready', () => true);
      await untilEndpointReadiness(ns, 'web', [true]);
      await execInPod(ns, 'web', 'rm /tmp/ready');
      await untilEndpointReadiness(ns, 'web', [false]);
    },
  },
  {
    what: 'a hostNetwork pod has the address of its node, and a hostPort is reachable at that address',
    run: async (ns) => {
      const { address } = lab.node(otherNode);
      const hostPod = await startPod(ns, 'host', pod([sleepContainer()], { nodeName: otherNode, hostNetwork: true }));
      expect([hostPod.status?.podIP, hostPod.status?.hostIP]).toEqual([address, address]);
      const hostPort = 20_000 + Math.floor(Math.random() * 9_000);
      const published = echoContainer({ ports: [{ containerPort: 8080, hostPort }] });
      await Promise.all([startClientPod(ns), startPod(ns, 'published', pod([published], { nodeName: otherNode }))]);
      await untilExecOutput(
        ns,
        'client',
        wgetCommand(`${address}:${hostPort}`),
        (text) => text === 'published answers GET /',
      );
    },
  },
];

/** Waits until the Service has exactly one endpoint for each entry of `ready`, with that readiness. */
async function untilEndpointReadiness(ns: CheckNamespace, service: string, ready: boolean[]): Promise<void> {
  await until(
    `addresses of ${service}, ready: ${ready.join()}`,
    async () => {
      const slices = await ns.list('EndpointSlice', `kubernetes.io/service-name=${service}`);
      const conditions = slices.flatMap(({ endpoints }) => endpoints ?? []).map((endpoint) => endpoint.conditions);
      return conditions.map((condition) => condition?.ready).join() === ready.join() || undefined;
    },
    waitOptions,
  );
}

/** Waits until all of these pods, and no others, answer at this address. */
async function untilAnswers(ns: CheckNamespace, address: string, pods: string[]): Promise<void> {
  // Wait for one response first: each request to an address that kube-proxy does not know yet runs into its timeout.
  await untilExecOutput(ns, 'client', wgetCommand(address), (text) => text.includes('answers'));
  await until(
    `${pods.join(' and ')} at ${address}`,
    async () => (await whoAnswers(ns, address, 10)).join() === pods.join() || undefined,
    waitOptions,
  );
}

/**
 * Waits until kube-proxy on the node of the client pod knows the Service `web` with all of these pods. kube-proxy learns of Services in
 * creation order, so it knows `web` once a newer Service for the same pods responds.
 */
async function untilProxyKnowsService(ns: CheckNamespace, pods: string[]): Promise<void> {
  const ready = pods.map(() => true);
  await untilEndpointReadiness(ns, 'web', ready);
  const { spec } = await ns.create('Service', 'newer', { spec: { selector, ports } });
  await untilAnswers(ns, spec?.clusterIP ?? '', pods);
}
