import { parseSubnet, subnetsOverlap } from '../../declaration/subnet.ts';
import type { NodeRequirements } from './requirements.ts';
import type { NodeFacts, UfwFacts } from './facts.ts';
import { commands, shellWord, type UnmetRequirement } from './unmet-requirement.ts';

/** Reports cluster traffic that the node's firewall blocks. */
export function unmetFirewallRequirements(facts: NodeFacts, requirements: NodeRequirements): UnmetRequirement[] {
  return [
    ...unmetFirewalldRequirements(facts, requirements),
    ...(facts.ufw === 'off'
      ? unmetForwardRequirements(facts, requirements)
      : unmetUfwRequirements(facts.ufw, requirements)),
  ];
}

/**
 * Reports cluster traffic that firewalld blocks. RHEL and its derivatives enable firewalld, which by default admits only SSH, so etcd
 * members could not reach each other. A closed health port is reported only if other traffic is blocked too, because it does little harm:
 * the health check of a new container waits until its timeout, and then passes.
 */
function unmetFirewalldRequirements(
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
      what: blockedText('firewalld', blocked),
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

function blockedText(firewall: string, blocked: string[]): string {
  return `${firewall} blocks cluster traffic: ${blocked.slice(0, 5).join(', ')}${blocked.length > 5 ? ', …' : ''}`;
}

/** Like firewalld, ufw admits nothing by default. It also drops routed packets, such as those between pods. */
function unmetUfwRequirements(
  { admitsByDefault, rules }: UfwFacts,
  { peers, publicPorts, healthPorts, packetFilter }: NodeRequirements,
): UnmetRequirement[] {
  if (packetFilter === undefined) return [];
  const admits = (traffic: 'incoming' | 'routed', matches: (rule: UfwFacts['rules'][number]) => boolean) =>
    admitsByDefault[traffic] || rules.some((rule) => rule.traffic === traffic && matches(rule));
  const admitsAll = (traffic: 'incoming' | 'routed', side: 'from' | 'to', addresses: string) =>
    admits(
      traffic,
      (rule) =>
        rule.protocol === 'any' &&
        rule.ports === 'any' &&
        covers(rule[side], addresses) &&
        (traffic === 'incoming' || rule[side === 'from' ? 'to' : 'from'].endsWith('/0')),
    );
  // A rule for a peer says nothing about the manager and the users.
  const isClosed = (port: number) =>
    !admits(
      'incoming',
      ({ protocol, ports, from }) => protocol !== 'udp' && includesPort(ports, port) && !peers.includes(from),
    );
  const untrustedPeers = peers.filter((peer) => !admitsAll('incoming', 'from', peer));
  const { podSubnet } = packetFilter;
  const routes = (['from', 'to'] as const).flatMap((side) =>
    podSubnet === undefined || admitsAll('routed', side, podSubnet) ? [] : [`${side} ${shellWord(podSubnet)}`],
  );
  if (untrustedPeers.length === 0 && routes.length === 0 && !publicPorts.some(isClosed)) return [];
  const closed = [...publicPorts, ...healthPorts].filter(isClosed);
  const blocked = [...untrustedPeers, ...closed.map((port) => `port ${port}`), ...routes.map((one) => `routed ${one}`)];
  return [
    {
      what: blockedText('ufw', blocked),
      cure: commands(
        ...(untrustedPeers.length > 0
          ? [`echo ${untrustedPeers.map(shellWord).join(' ')} | xargs -n 1 ufw allow from`]
          : []),
        ...(closed.length > 0 ? [`echo ${closed.map((port) => `${port}/tcp`).join(' ')} | xargs -n 1 ufw allow`] : []),
        ...routes.map((route) => `ufw route allow ${route}`),
      ),
    },
  ];
}

function includesPort(ports: string, port: number): boolean {
  if (ports === 'any') return true;
  return ports.split(',').some((range) => {
    const [first = NaN, last = first] = range.split(':').map(Number);
    return first <= port && port <= last;
  });
}

/**
 * Reports a chain FORWARD that drops the pods' packets. Docker sets that policy whenever it starts while ip_forward is off, so the rules
 * are added again after each start of Docker. They come last in the chain, so that network policies still apply.
 */
function unmetForwardRequirements({ forwardRules }: NodeFacts, { packetFilter }: NodeRequirements): UnmetRequirement[] {
  if (packetFilter?.forwarding !== 'must be open' || !forwardRules.includes('-P FORWARD DROP')) return [];
  const { podSubnet } = packetFilter;
  if (podSubnet === undefined || podSubnet.includes(':')) return [];
  const isAccepted = (side: string) =>
    forwardRules.some((rule) => {
      const [, flag, addresses = ''] = /^-A FORWARD (-[sd]) (\S+) -j ACCEPT$/.exec(rule) ?? [];
      return rule === '-A FORWARD -j ACCEPT' || (flag === side && covers(addresses, podSubnet));
    });
  const sides = ['-s', '-d'];
  if (sides.every(isAccepted)) return [];
  const additions = sides.map((side) => {
    const rule = `FORWARD ${side} ${shellWord(podSubnet)} -j ACCEPT`;
    return `iptables -w -C ${rule} 2>/dev/null || iptables -w -A ${rule}`;
  });
  const lines = ['[Service]', ...additions.map((command) => `ExecStartPost=-/bin/sh -c "${command}"`)];
  const directory = '/etc/systemd/system/docker.service.d';
  return [
    {
      what: `the iptables chain FORWARD has the policy DROP, and no rule accepts the packets of the pods (${podSubnet})`,
      cure: commands(
        `mkdir -p ${directory}`,
        String.raw`printf '%s\n' ${lines.map(shellWord).join(' ')} >${directory}/cke-forward.conf`,
        'systemctl daemon-reload',
        ...additions,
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
