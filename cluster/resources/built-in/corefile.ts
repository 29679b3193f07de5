import { clusterDomain } from '../../declaration/cluster-addresses.ts';
import type { BuiltInInput } from './labels.ts';

/** The ports of CoreDNS. None is below 1024, so CoreDNS needs no privilege to bind them. */
export const corednsPorts = { dns: 1053, metrics: 9153, health: 8080, ready: 8181 } as const;

/**
 * Returns the CoreDNS configuration. CoreDNS answers queries for the cluster's domain, and reverse lookups. It forwards other queries only
 * if upstreams are declared. Pods don't need this forwarding, because each node's DNS cache resolves external names itself. The `log`
 * plugin is left out, even for negative answers, because DNS search domains cause several negative answers for every lookup.
 */
export function corefile({ declaration, upstreams }: BuiltInInput): string {
  const reverseZones = 'in-addr.arpa ip6.arpa';
  const upstreamLines =
    upstreams.length === 0
      ? { fallthrough: [], forward: [] }
      : { fallthrough: [`        fallthrough ${reverseZones}`], forward: [`    forward . ${upstreams.join(' ')}`] };
  return [
    `.:${corednsPorts.dns} {`,
    '    errors',
    `    health :${corednsPorts.health} {`,
    '        lameduck 2s',
    '    }',
    `    ready :${corednsPorts.ready}`,
    `    kubernetes ${clusterDomain(declaration)} ${reverseZones} {`,
    '        pods verified',
    ...upstreamLines.fallthrough,
    '    }',
    ...upstreamLines.forward,
    `    prometheus :${corednsPorts.metrics}`,
    '    cache 30',
    '    reload',
    '    loadbalance',
    '}',
    '',
  ].join('\n');
}
