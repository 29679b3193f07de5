import { expect } from 'vitest';
import { declaredNames, workerNames } from '../declaration.ts';
import { lab, until } from '../story.ts';
import type { Check } from './check.ts';
import type { Kinds } from './kinds.ts';
import { patience } from './check-namespace.ts';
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

const [here = '', there = ''] = workerNames;
/** Uses `timeout`, because `wget -T` crashes in this busybox. */
const get = (address: string) => `timeout 5 wget -qO- http://${address}/`;

const startClientPod = (place: CheckNamespace) => startPod(place, 'asker', pod([sleepContainer()], { nodeName: here }));
const backend = (place: CheckNamespace, name: string, nodeName = there) =>
  startPod(place, name, pod([echoContainer()], { nodeName }), { app: 'web' });

const ports = [{ name: 'http', port: 80, targetPort: 8080 }];
const selector = { app: 'web' };

/** Sends `times` requests and returns the names of the pods that responded. */
async function whoAnswers(place: CheckNamespace, address: string, times: number): Promise<string[]> {
  const text = await execInPod(place, 'asker', `for i in $(seq ${times}); do ${get(address)} || true; done`);
  return [...new Set(text.split('\n').map((line) => line.split(' ')[0] ?? ''))].filter(Boolean).sort();
}

const addressOf = async (place: CheckNamespace, name: string) =>
  (await place.read('Service', name)).spec?.clusterIP ?? '';

export const services: Check[] = [
  {
    what: 'a pod has its own address, and reaches pods on the same node and on another node',
    run: async (place) => {
      const [from, near, far] = await Promise.all([
        startClientPod(place),
        backend(place, 'near', here),
        startPod(
          place,
          'far',
          pod([shellContainer('while true; do nc -l -p 9000 -e sh -c "echo hello; sleep 1"; done')], {
            nodeName: there,
          }),
        ),
      ]);
      await untilExecOutput(place, 'asker', get(`${near.status?.podIP}:8080`), (text) => text === 'near answers GET /');
      await untilExecOutput(place, 'asker', `nc -w 3 ${far.status?.podIP} 9000`, (text) => text === 'hello');
      expect(from.status?.podIP).not.toBe(from.status?.hostIP);
    },
  },
  {
    what: 'a ClusterIP Service spreads requests over all of its pods, and a pod reaches itself through a Service',
    run: async (place) => {
      await place.create('Service', 'web', { spec: { selector, ports } });
      await Promise.all([startClientPod(place), backend(place, 'a', here), backend(place, 'b')]);
      const address = await addressOf(place, 'web');
      await untilAnswers(place, address, ['a', 'b']);
      await place.create('Service', 'self', {
        spec: { selector: { app: 'self' }, ports: [{ port: 80, targetPort: 9000 }] },
      });
      const serving = shellContainer('mkdir /tmp/www; echo me >/tmp/www/index.html; httpd -f -p 9000 -h /tmp/www');
      await startPod(place, 'self', pod([serving]), { app: 'self' });
      await untilExecOutput(place, 'self', get(await addressOf(place, 'self')), (text) => text === 'me');
    },
  },
  {
    what: 'a NodePort Service answers on every node',
    run: async (place) => {
      await Promise.all([startClientPod(place), backend(place, 'web')]);
      const { spec } = await place.create('Service', 'web', { spec: { type: 'NodePort', selector, ports } });
      const port = spec?.ports?.[0]?.nodePort;
      for (const name of declaredNames)
        await untilExecOutput(
          place,
          'asker',
          get(`${lab.node(name).address}:${port}`),
          (text) => text === 'web answers GET /',
        );
    },
  },
  {
    what: 'externalTrafficPolicy Local: only nodes that run a pod of the Service respond on the NodePort',
    run: async (place) => {
      const spec = { type: 'NodePort', externalTrafficPolicy: 'Local', selector, ports };
      const made = await place.create('Service', 'web', { spec });
      const address = (name: string) => `http://${lab.node(name).address}:${made.spec?.ports?.[0]?.nodePort}/`;
      await Promise.all([startClientPod(place), backend(place, 'web')]);
      const ask = (name: string) => fetch(address(name), { signal: AbortSignal.timeout(10_000) });
      const answer = async () => (await ask(there)).text();
      expect(await until('the node with the pod', answer, patience)).toContain('web answers');
      await untilProxyKnowsService(place, ['web']);
      await expect(ask(here)).rejects.toThrow();
    },
  },
  {
    what: 'sessionAffinity ClientIP: a client stays with one pod',
    run: async (place) => {
      await place.create('Service', 'web', { spec: { sessionAffinity: 'ClientIP', selector, ports } });
      await Promise.all([startClientPod(place), backend(place, 'a', here), backend(place, 'b')]);
      const address = await addressOf(place, 'web');
      await untilProxyKnowsService(place, ['a', 'b']);
      expect(await whoAnswers(place, address, 12)).toHaveLength(1);
    },
  },
  {
    what: 'named ports and several ports lead to the right port of each pod',
    run: async (place) => {
      const several = [
        { name: 'one', port: 81, targetPort: 'http' },
        { name: 'two', port: 82, targetPort: 'other' },
      ];
      await place.create('Service', 'web', { spec: { selector, ports: several } });
      const other = echoContainer({ name: 'other', env: [{ name: 'PORT', value: '9090' }] });
      const second = {
        ...other,
        ports: [{ name: 'other', containerPort: 9090 }],
        readinessProbe: { httpGet: { port: 'other' } },
      };
      await Promise.all([startClientPod(place), startPod(place, 'web', pod([echoContainer(), second]), selector)]);
      const address = await addressOf(place, 'web');
      for (const port of [81, 82])
        await untilExecOutput(place, 'asker', get(`${address}:${port}`), (text) => text === 'web answers GET /');
    },
  },
  {
    what: 'a Service without a selector routes to the addresses in its EndpointSlice',
    run: async (place) => {
      await place.create('Service', 'away', { spec: { ports } });
      const [, made] = await Promise.all([startClientPod(place), backend(place, 'web')]);
      await place.create('EndpointSlice', 'away', {
        metadata: { labels: { 'kubernetes.io/service-name': 'away' } },
        addressType: 'IPv4',
        endpoints: [{ addresses: [made.status?.podIP ?? ''], conditions: { ready: true } }],
        ports: [{ name: 'http', port: 8080 }],
      });
      await untilExecOutput(
        place,
        'asker',
        get(await addressOf(place, 'away')),
        (text) => text === 'web answers GET /',
      );
    },
  },
  {
    what: 'a Service is reachable over UDP',
    run: async (place) => {
      await startClientPod(place);
      const name = 'kubernetes.default.svc.cluster.local';
      const path = '/api/v1/namespaces/kube-system/services/cluster-dns';
      const { spec } = await place.api.json<Kinds['Service']>({ path });
      expect(spec?.ports?.map(({ protocol }) => protocol)).toContain('UDP');
      await untilExecOutput(place, 'asker', `nslookup -type=a ${name} ${spec?.clusterIP}`, (text) =>
        text.includes('10.96.0.1'),
      );
    },
  },
  {
    what: 'internalTrafficPolicy Local: a Service is unreachable from a node that runs none of its pods',
    run: async (place) => {
      await place.create('Service', 'web', { spec: { internalTrafficPolicy: 'Local', selector, ports } });
      await Promise.all([
        startClientPod(place),
        backend(place, 'web'),
        startPod(place, 'beside', pod([sleepContainer()], { nodeName: there })),
      ]);
      const address = await addressOf(place, 'web');
      await untilExecOutput(place, 'beside', get(address), (text) => text === 'web answers GET /');
      await untilProxyKnowsService(place, ['web']);
      expect(await whoAnswers(place, address, 2)).toEqual([]);
    },
  },
  {
    what: 'an EndpointSlice follows pod readiness; publishNotReadyAddresses also publishes pods that are not Ready',
    run: async (place) => {
      await place.create('Service', 'web', { spec: { selector, ports } });
      await place.create('Service', 'early', { spec: { selector, ports, publishNotReadyAddresses: true } });
      const readinessProbe = { exec: { command: ['test', '-e', '/tmp/ready'] }, ...probeTiming };
      await place.create('Pod', 'web', {
        metadata: { labels: selector },
        spec: pod([sleepContainer({ readinessProbe })]),
      });
      await untilSlice(place, 'early', [true]);
      await untilSlice(place, 'web', [false]);
      await untilExecOutput(place, 'web', 'touch /tmp/ready', () => true);
      await untilSlice(place, 'web', [true]);
      await execInPod(place, 'web', 'rm /tmp/ready');
      await untilSlice(place, 'web', [false]);
    },
  },
  {
    what: 'a hostNetwork pod has the address of its node, and a hostPort is reachable at that address',
    run: async (place) => {
      const { address } = lab.node(there);
      const made = await startPod(place, 'host', pod([sleepContainer()], { nodeName: there, hostNetwork: true }));
      expect([made.status?.podIP, made.status?.hostIP]).toEqual([address, address]);
      const hostPort = 20_000 + Math.floor(Math.random() * 9_000);
      const published = echoContainer({ ports: [{ containerPort: 8080, hostPort }] });
      await Promise.all([startClientPod(place), startPod(place, 'published', pod([published], { nodeName: there }))]);
      await untilExecOutput(
        place,
        'asker',
        get(`${address}:${hostPort}`),
        (text) => text === 'published answers GET /',
      );
    },
  },
];

/** Waits until the Service has exactly one endpoint for each entry of `ready`, with that readiness. */
async function untilSlice(place: CheckNamespace, service: string, ready: boolean[]): Promise<void> {
  await until(
    `addresses of ${service}, ready: ${ready.join()}`,
    async () => {
      const slices = await place.list('EndpointSlice', `kubernetes.io/service-name=${service}`);
      const conditions = slices.flatMap(({ endpoints }) => endpoints ?? []).map((endpoint) => endpoint.conditions);
      return conditions.map((condition) => condition?.ready).join() === ready.join() || undefined;
    },
    patience,
  );
}

/** Waits until all of these pods, and no others, answer at this address. */
async function untilAnswers(place: CheckNamespace, address: string, pods: string[]): Promise<void> {
  // Wait for one response first: each request to an address that kube-proxy does not know yet runs into its timeout.
  await untilExecOutput(place, 'asker', get(address), (text) => text.includes('answers'));
  await until(
    `${pods.join(' and ')} at ${address}`,
    async () => (await whoAnswers(place, address, 10)).join() === pods.join() || undefined,
    patience,
  );
}

/**
 * Waits until kube-proxy on the node of the client pod knows the Service `web` with all of these pods. kube-proxy learns of Services in
 * creation order, so it knows `web` once a newer Service for the same pods responds.
 */
async function untilProxyKnowsService(place: CheckNamespace, pods: string[]): Promise<void> {
  const ready = pods.map(() => true);
  await untilSlice(place, 'web', ready);
  const { spec } = await place.create('Service', 'later', { spec: { selector, ports } });
  await untilAnswers(place, spec?.clusterIP ?? '', pods);
}
