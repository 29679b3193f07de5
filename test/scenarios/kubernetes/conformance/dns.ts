import { expect } from 'vitest';
import { lab } from '../../support/harness.ts';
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

const startClientPod = (ns: CheckNamespace) => startPod(ns, 'asker', pod([sleepContainer()]));

/** Queries the node's resolver until `wanted` accepts the answer. */
const untilDnsAnswers = (ns: CheckNamespace, type: string, name: string, wanted: (text: string) => boolean) =>
  untilExecOutput(ns, 'asker', `nslookup -type=${type} ${name} || true`, wanted);

const addresses = (text: string): string[] =>
  [...text.matchAll(/^Address:\s+(\d[\d.]+)$/gmu)].map(([, address = '']) => address).sort();

export const dnsChecks: Check[] = [
  {
    what: 'a pod uses its own node’s resolver, and finds Services in its namespace by their short names',
    run: async (ns) => {
      const { spec } = await ns.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      const clientPod = await startClientPod(ns);
      const address = lab.node(clientPod.spec?.nodeName ?? '').address;
      await untilDnsAnswers(ns, 'a', `web.${ns.namespace}.${domain}`, (text) =>
        addresses(text).includes(spec?.clusterIP ?? '-'),
      );
      const resolver = await untilExecOutput(ns, 'asker', 'cat /etc/resolv.conf', () => true);
      expect(resolver).toContain(`nameserver ${address}`);
      expect(resolver).toContain(`search ${ns.namespace}.${domain} ${domain} cluster.local`);
      await startPod(ns, 'web', pod([echoContainer()]), { app: 'web' });
      await untilExecOutput(ns, 'asker', 'timeout 5 wget -qO- http://web/', (text) => text === 'web answers GET /');
    },
  },
  {
    what: 'a headless Service resolves to the addresses of its pods, and each pod has its own DNS name',
    run: async (ns) => {
      await ns.create('Service', 'set', { spec: { clusterIP: 'None', selector: { app: 'set' }, ports } });
      const startBackend = (name: string) =>
        startPod(ns, name, pod([echoContainer()], { hostname: name, subdomain: 'set' }), { app: 'set' });
      const [, ...backends] = await Promise.all([startClientPod(ns), startBackend('one'), startBackend('two')]);
      const wanted = backends.map(({ status }) => status?.podIP ?? '').sort();
      const fqdn = `set.${ns.namespace}.${domain}`;
      await untilDnsAnswers(ns, 'a', fqdn, (text) => wanted.every((address) => addresses(text).includes(address)));
      await untilDnsAnswers(ns, 'a', `one.${fqdn}`, (text) =>
        addresses(text).includes(backends[0]?.status?.podIP ?? '-'),
      );
    },
  },
  {
    what: 'a named port has an SRV record',
    run: async (ns) => {
      await ns.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      await startClientPod(ns);
      const fqdn = `web.${ns.namespace}.${domain}`;
      await untilDnsAnswers(ns, 'srv', `_http._tcp.${fqdn}`, (text) => text.includes(`80 ${fqdn}`));
    },
  },
  {
    what: 'an ExternalName Service resolves to a CNAME record',
    run: async (ns) => {
      await ns.create('Service', 'elsewhere', { spec: { type: 'ExternalName', externalName: 'www.example.org' } });
      await startClientPod(ns);
      const fqdn = `elsewhere.${ns.namespace}.${domain}`;
      await untilDnsAnswers(ns, 'cname', fqdn, (text) => /canonical name = www\.example\.org/u.test(text));
    },
  },
  {
    what: 'a reverse lookup of a Service’s address returns its name',
    run: async (ns) => {
      const { spec } = await ns.create('Service', 'web', { spec: { selector: { app: 'web' }, ports } });
      await startClientPod(ns);
      const wanted = `web.${ns.namespace}.${domain}`;
      await untilExecOutput(ns, 'asker', `nslookup ${spec?.clusterIP} || true`, (text) => text.includes(wanted));
    },
  },
  {
    what: 'with dnsPolicy None, resolv.conf contains exactly the pod’s dnsConfig',
    run: async (ns) => {
      const dnsConfig = {
        nameservers: ['192.0.2.53'],
        searches: ['shop.example.com'],
        options: [{ name: 'ndots', value: '2' }],
      };
      const spec = pod([shellContainer('cat /etc/resolv.conf')], { dnsPolicy: 'None', dnsConfig });
      const { log } = await runPodToCompletion(ns, 'own', spec);
      expect(log.trim().split('\n').sort()).toEqual([
        'nameserver 192.0.2.53',
        'options ndots:2',
        'search shop.example.com',
      ]);
    },
  },
  {
    what: '/etc/hosts lists hostAliases and the pod’s own name, built from spec.hostname and spec.subdomain',
    run: async (ns) => {
      const hostAliases = [{ ip: '192.0.2.9', hostnames: ['old.example.com'] }];
      const spec = pod([shellContainer('hostname; cat /etc/hosts')], {
        hostAliases,
        hostname: 'named',
        subdomain: 'set',
      });
      const { log } = await runPodToCompletion(ns, 'aliased', spec);
      expect(log).toMatch(/^named\n/u);
      expect(log).toMatch(/^192\.0\.2\.9\s+old\.example\.com$/mu);
      expect(log).toContain(`named.set.${ns.namespace}.${domain}`);
    },
  },
];
