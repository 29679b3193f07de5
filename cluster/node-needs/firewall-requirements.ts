import { parseSubnet, subnetsOverlap } from '../declaration/subnet.ts';
import type { NodeRequirements } from './requirements.ts';
import type { NodeFacts } from './facts.ts';
import { commands, shellWord, type UnmetRequirement } from './unmet-requirement.ts';

/**
 * Reports cluster traffic that firewalld blocks. RHEL and its derivatives enable firewalld, which by default admits only SSH, so etcd
 * members could not reach each other. A closed health port is reported only if other traffic is blocked too, because it does little harm:
 * the health check of a new container waits until its timeout, and then passes.
 */
export function unmetFirewallRequirements(
  { firewalld }: NodeFacts,
  { peers, publicPorts, healthPorts }: NodeRequirements,
): UnmetRequirement[] {
  if (firewalld === 'off') return [];
  const isClosed = (port: number) => !firewalld.open.includes(port);
  const untrustedPeers = peers.filter((peer) => !firewalld.trusted.some((source) => covers(source, peer)));
  if (untrustedPeers.length === 0 && !publicPorts.some(isClosed)) return [];
  const closed = [...publicPorts, ...healthPorts].filter(isClosed);
  const blocked = [...untrustedPeers, ...closed.map((port) => `port ${port}`)];
  const sources = untrustedPeers.map((address) => `--add-source=${shellWord(address)}`);
  return [
    {
      what: `firewalld blocks cluster traffic: ${blocked.slice(0, 5).join(', ')}${blocked.length > 5 ? ', …' : ''}`,
      cure: commands(
        ...(sources.length > 0 ? [`firewall-cmd --permanent --zone=trusted ${sources.join(' ')}`] : []),
        ...(closed.length > 0
          ? [`firewall-cmd --permanent ${closed.map((port) => `--add-port=${port}/tcp`).join(' ')}`]
          : []),
        'firewall-cmd --reload',
      ),
    },
  ];
}

/** Whether all addresses of `peer` are in `source`. Each argument is an address or a CIDR. */
function covers(source: string, peer: string): boolean {
  const [outer, inner] = [rangeOf(source), rangeOf(peer)];
  return outer !== undefined && inner !== undefined && outer.prefix <= inner.prefix && subnetsOverlap(outer, inner);
}

const rangeOf = (text: string) => parseSubnet(text.includes('/') ? text : `${text}/${text.includes(':') ? 128 : 32}`);
