import { expect } from 'vitest';
import { lab } from '../story.ts';
import type { Check } from './check.ts';
import type { CheckNamespace } from './check-namespace.ts';
import {
  echoContainer,
  runPodToCompletion,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  untilExecOutput,
} from './pods.ts';

const domain = 'svc.cluster.local';
const ports = [{ name: 'http', port: 80, targetPort: 8080 }];

const startClientPod = (place: CheckNamespace) => startPod(place, 'asker', pod([sleepContainer()]));

/** Queries the node's resolver until `wanted` accepts the answer. */
const untilDnsAnswers = (place: CheckNamespace, type: string, name: string, wanted: (text: string) => boolean) =>
  untilExecOutput(place, 'asker', `nslookup -type=${type} ${name} || true`, wanted);

const addresses = (text: string): string[] =>
  [...text.matchAll(/^Address:\s+(\d[\d.]+)$/gmu)].map(([, address = '']) => address).sort();

export const names: Check[] = [
  {
    what: 'a pod uses its own node’s resolver, and finds Services in its namespace by their short names',
    run: async (place) => {
      const { spec } = await place.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      const made = await startClientPod(place);
      const address = lab.node(made.spec?.nodeName ?? '').address;
      await untilDnsAnswers(place, 'a', `web.${place.namespace}.${domain}`, (text) =>
        addresses(text).includes(spec?.clusterIP ?? '-'),
      );
      const resolver = await untilExecOutput(place, 'asker', 'cat /etc/resolv.conf', () => true);
      expect(resolver).toContain(`nameserver ${address}`);
      expect(resolver).toContain(`search ${place.namespace}.${domain} ${domain} cluster.local`);
      await startPod(place, 'web', pod([echoContainer()]), { app: 'web' });
      await untilExecOutput(place, 'asker', 'timeout 5 wget -qO- http://web/', (text) => text === 'web answers GET /');
    },
  },
  {
    what: 'a headless Service resolves to the addresses of its pods, and each pod has its own DNS name',
    run: async (place) => {
      await place.create('Service', 'set', { spec: { clusterIP: 'None', selector: { app: 'set' }, ports } });
      const one = (name: string) =>
        startPod(place, name, pod([echoContainer()], { hostname: name, subdomain: 'set' }), { app: 'set' });
      const [, ...all] = await Promise.all([startClientPod(place), one('one'), one('two')]);
      const wanted = all.map(({ status }) => status?.podIP ?? '').sort();
      const full = `set.${place.namespace}.${domain}`;
      await untilDnsAnswers(place, 'a', full, (text) => wanted.every((address) => addresses(text).includes(address)));
      await untilDnsAnswers(place, 'a', `one.${full}`, (text) =>
        addresses(text).includes(all[0]?.status?.podIP ?? '-'),
      );
    },
  },
  {
    what: 'a named port has an SRV record',
    run: async (place) => {
      await place.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      await startClientPod(place);
      const full = `web.${place.namespace}.${domain}`;
      await untilDnsAnswers(place, 'srv', `_http._tcp.${full}`, (text) => text.includes(`80 ${full}`));
    },
  },
  {
    what: 'an ExternalName Service resolves to a CNAME record',
    run: async (place) => {
      await place.create('Service', 'elsewhere', { spec: { type: 'ExternalName', externalName: 'www.example.org' } });
      await startClientPod(place);
      const full = `elsewhere.${place.namespace}.${domain}`;
      await untilDnsAnswers(place, 'cname', full, (text) => /canonical name = www\.example\.org/u.test(text));
    },
  },
  {
    what: 'a reverse lookup of a Service’s address returns its name',
    run: async (place) => {
      const { spec } = await place.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      await startClientPod(place);
      const wanted = `web.${place.namespace}.${domain}`;
      await untilExecOutput(place, 'asker', `nslookup ${spec?.clusterIP} || true`, (text) => text.includes(wanted));
    },
  },
  {
    what: 'with dnsPolicy None, resolv.conf contains exactly the pod’s dnsConfig',
    run: async (place) => {
      const dnsConfig = {
        nameservers: ['192.0.2.53'],
        searches: ['shop.example.com'],
        options: [{ name: 'ndots', value: '2' }],
      };
      const spec = pod([shellContainer('cat /etc/resolv.conf')], { dnsPolicy: 'None', dnsConfig });
      const { log } = await runPodToCompletion(place, 'own', spec);
      expect(log.trim().split('\n').sort()).toEqual([
        'nameserver 192.0.2.53',
        'options ndots:2',
        'search shop.example.com',
      ]);
    },
  },
  {
    what: '/etc/hosts lists hostAliases and the pod’s own name, which hostname and subdomain set',
    run: async (place) => {
      const hostAliases = [{ ip: '192.0.2.9', hostnames: ['old.example.com'] }];
      const spec = pod([shellContainer('hostname; cat /etc/hosts')], {
        hostAliases,
        hostname: 'named',
        subdomain: 'set',
      });
      const { log } = await runPodToCompletion(place, 'aliased', spec);
      expect(log).toMatch(/^named\n/u);
      expect(log).toMatch(/^192\.0\.2\.9\s+old\.example\.com$/mu);
      expect(log).toContain(`named.set.${place.namespace}.${domain}`);
    },
  },
];
