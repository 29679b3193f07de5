import { judgeClusterSize } from '../../etcd/membership/declared-size.ts';
import type { DeclarationParts, RawNode } from '../declaration.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { canonicalAddress } from './address-rules.ts';

/** Each machine is declared once, and the number of control planes is 1, 3, 5 or 7 (D-01, D-02). */
export function nodeIdentityProblems({ nodes, fields }: DeclarationParts): Problem[] {
  return [
    ...duplicates(nodes, {
      code: 'duplicate-address',
      field: ['address'],
      identity: ({ address }) => (address === undefined ? undefined : canonicalAddress(address)),
      want: 'each address once, however it is spelled',
    }),
    ...duplicates(nodes, {
      code: 'duplicate-hostname',
      field: ['hostname'],
      identity: ({ hostname, address }) => (hostname ?? address)?.toLowerCase(),
      want: 'each node name once (case-insensitive)',
    }).filter(({ path }) =>
      nodes.some(({ index, hostname }) => hostname !== undefined && path === `/nodes/${index}/hostname`),
    ),
    ...hostnameCollisionProblems(nodes),
    ...duplicates(nodes, {
      code: 'duplicate-host-key',
      field: ['ssh', 'host_key'],
      identity: ({ hostKey }) => hostKey?.split(' ').slice(0, 2).join(' '),
      want: 'a host key of its own for each node',
    }),
    ...controlPlaneProblems(nodes, fields.constraints?.control_plane_count),
  ];
}

/** Refuses a hostname that is another node's address: one node would get a certificate that is also valid for the other (C-04). */
function hostnameCollisionProblems(nodes: RawNode[]): Problem[] {
  const canonical = (text: string | undefined) => (text === undefined ? undefined : canonicalAddress(text));
  const owners = new Map(nodes.map(({ address, index }) => [canonical(address), index]));
  return nodes.flatMap(({ hostname, index }) => {
    const hostnameAsAddress = canonical(hostname);
    const owner = hostnameAsAddress === undefined ? undefined : owners.get(hostnameAsAddress);
    if (owner === undefined || owner === index) return [];
    const hint = `this hostname is the address of nodes/${owner}, so this node’s certificates would also be valid for nodes/${owner}`;
    const want = 'a hostname that is not another node’s address';
    return [problemAt(['nodes', index, 'hostname'], hostname, { code: 'duplicate-hostname', want, hint })];
  });
}

interface UniquenessRule {
  code: string;
  field: string[];
  identity: (node: RawNode) => string | undefined;
  want: string;
}

function duplicates(nodes: RawNode[], { code, field, identity, want }: UniquenessRule): Problem[] {
  const seen = new Map<string, number>();
  return nodes.flatMap((node) => {
    const key = identity(node);
    if (key === undefined) return [];
    const first = seen.get(key);
    if (first === undefined) seen.set(key, node.index);
    if (first === undefined) return [];
    const hint = `nodes/${first} and nodes/${node.index} have the same ${field.join('.')}: are they the same machine?`;
    return [problemAt(['nodes', node.index, ...field], key, { code, want, hint })];
  });
}

function controlPlaneProblems(nodes: RawNode[], wanted: number | undefined): Problem[] {
  if (nodes.length === 0 || nodes.some(({ controlPlane }) => controlPlane === 'unclear')) return [];
  const count = nodes.filter(({ controlPlane }) => controlPlane === true).length;
  const got = `${count} control planes of ${nodes.length} nodes`;
  if (judgeClusterSize(count).kind !== 'allowed')
    return [
      problemAt(['nodes'], undefined, {
        code: 'control-plane-count',
        got,
        want: 'control planes must be 1, 3, 5 or 7',
        hint: sizeHint(count),
      }),
    ];
  if (wanted === undefined || wanted === count) return [];
  const finding = {
    code: 'control-plane-count',
    got,
    want: String(wanted),
    hint: 'the number of control planes must equal constraints.control_plane_count',
  };
  return [problemAt(['nodes'], undefined, finding)];
}

function sizeHint(count: number): string {
  if (count === 0) return 'mark one node, or three, with control_plane: true';
  if (count > 7) return `too many: ${count} voting etcd members make every write slower and no safer; keep at most 7`;
  return `${count} control planes tolerate no more failures than a cluster of ${count - 1} does: use ${count - 1} or ${count + 1}`;
}
