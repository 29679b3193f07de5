import { clusterDomain } from '../../declaration/cluster-addresses.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import type { BuiltInInput } from './labels.ts';

/** Paths inside the pod. Settings that differ between nodes are written to `own` and `nodeUpstreams` when the pod starts. */
export const unboundPaths = {
  /** The configuration from the ConfigMap. */
  wanted: '/etc/unbound/unbound.conf',
  /** The copy of `wanted` that Unbound has loaded. */
  running: '/run/unbound/unbound.conf',
  /** The settings that are specific to this node. */
  own: '/run/unbound/node.conf',
  nodeUpstreams: '/run/unbound/node-upstreams.conf',
  control: '/run/unbound/control.sock',
} as const;

/** Private address ranges. Only clients in these ranges or in the declared pod subnet may query the cache. */
const privateRanges = [
  '127.0.0.0/8',
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '::1/128',
  'fc00::/7',
  'fe80::/10',
];

/**
 * Configuration of the DNS cache of every node. Reverse lookups and queries for the cluster's domain go to cluster DNS; all other queries
 * go to the upstreams. When a query is not answered within half a second, the cache serves an entry that expired up to a day ago.
 */
export function unboundConf({ declaration, upstreams }: BuiltInInput): string {
  const clusterDns = declaration.cluster_dns_address;
  return [
    ...serverSection(declaration),
    `include: "${unboundPaths.own}"`,
    'remote-control:',
    '  control-enable: yes',
    '  control-use-cert: no',
    `  control-interface: "${unboundPaths.control}"`,
    'stub-zone:',
    `  name: "${clusterDomain(declaration)}"`,
    `  stub-addr: ${clusterDns}`,
    ...['in-addr.arpa', 'ip6.arpa'].flatMap((zone) => forwardZone(zone, [clusterDns])),
    ...(upstreams.length === 0 ? [`include: "${unboundPaths.nodeUpstreams}"`] : forwardZone('.', upstreams)),
    '',
  ].join('\n');
}

function serverSection(declaration: Pick<Declaration, 'pod_subnet'>): string[] {
  const pods = declaration.pod_subnet === undefined ? [] : [declaration.pod_subnet];
  const settings = [
    'username: ""',
    'chroot: ""',
    'directory: "/run/unbound"',
    'pidfile: ""',
    'use-syslog: no',
    'log-servfail: yes',
    'num-threads: 2',
    'so-reuseport: yes',
    'outgoing-range: 4096',
    'num-queries-per-thread: 2048',
    'incoming-num-tcp: 1000',
    'outgoing-num-tcp: 1000',
    'msg-cache-size: 64m',
    'rrset-cache-size: 128m',
    'module-config: "iterator"',
    'qname-minimisation: no',
    'unblock-lan-zones: yes',
    'prefetch: yes',
    'serve-expired: yes',
    'serve-expired-ttl: 86400',
    'serve-expired-client-timeout: 500',
    'infra-host-ttl: 60',
    'infra-keep-probing: yes',
    'extended-statistics: yes',
    ...[...privateRanges, ...pods].map((range) => `access-control: ${range} allow`),
  ];
  return ['server:', ...settings.map((setting) => `  ${setting}`)];
}

function forwardZone(name: string, addresses: readonly string[]): string[] {
  return ['forward-zone:', `  name: "${name}"`, ...addresses.map((address) => `  forward-addr: ${address}`)];
}
