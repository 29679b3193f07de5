import type { DeclarationParts } from '../declaration.ts';
import { booleanFlag, flagOf } from '../extra-args.ts';
import type { Pool } from '../pools.ts';
import { problemAt, redactedValueText } from '../problems/problem.ts';
import type { Finding, PathStep, Problem } from '../problems/problem.ts';
import { addressNumber, parseSubnet, subnetContains, subnetsOverlap, subnetSize, nthAddress } from '../subnet.ts';
import type { Subnet } from '../subnet.ts';
import { POD_CIDR_PLACEHOLDER } from './cni-conf.ts';

interface Networks {
  service: Subnet | undefined;
  pod: Subnet | undefined;
}

/** Addresses and subnets must not overlap, and every node needs a pod CIDR (D-03, D-07). */
export function networkProblems(parts: DeclarationParts): Problem[] {
  const { service_subnet, pod_subnet } = parts.fields;
  const networks = {
    service: service_subnet === undefined ? undefined : parseSubnet(service_subnet),
    pod: pod_subnet === undefined ? undefined : parseSubnet(pod_subnet),
  };
  return [
    ...overlapProblems(parts, networks),
    ...nodeAddressProblems(parts, networks),
    ...dnsProblems(parts),
    ...podSubnetProblems(parts, networks),
    ...nodeCidrProblems(parts),
  ];
}

function overlapProblems({ fields }: DeclarationParts, { service, pod }: Networks): Problem[] {
  if (service === undefined || pod === undefined) return [];
  if (service.family !== pod.family) return [problemAt(['pod_subnet'], fields.pod_subnet, familyMismatchFinding)];
  if (!subnetsOverlap(service, pod)) return [];
  const finding = {
    code: 'subnet-overlap',
    want: 'a subnet outside service_subnet',
    hint: `choose a subnet that does not overlap with service_subnet ${fields.service_subnet}`,
  };
  return [problemAt(['pod_subnet'], fields.pod_subnet, finding)];
}

const familyMismatchFinding: Finding = {
  code: 'address-family',
  want: 'the address family of service_subnet',
  hint: 'IPv4 and IPv6 cannot be mixed in one cluster',
};

function nodeAddressProblems({ nodes, fields }: DeclarationParts, { service, pod }: Networks): Problem[] {
  return nodes.flatMap(({ index, address }) => {
    const parsedAddress = address === undefined ? undefined : addressNumber(address);
    if (address === undefined || parsedAddress === undefined) return [];
    const steps = ['nodes', index, 'address'];
    const containingSubnets = [
      ...(service !== undefined && subnetContains(service, address) ? [`service_subnet ${fields.service_subnet}`] : []),
      ...(pod !== undefined && subnetContains(pod, address) ? [`pod_subnet ${fields.pod_subnet}`] : []),
    ];
    const collisions = containingSubnets.map((subnet) =>
      problemAt(steps, address, {
        code: 'address-in-subnet',
        want: `an address outside ${subnet}`,
        hint: `correct the address, or choose another subnet: there is an overlap with ${subnet}`,
      }),
    );
    return service !== undefined && parsedAddress.family !== service.family
      ? [...collisions, problemAt(steps, address, familyMismatchFinding)]
      : collisions;
  });
}

function dnsProblems({ fields }: DeclarationParts): Problem[] {
  const { service_subnet, cluster_dns_address } = fields;
  const service = service_subnet === undefined ? undefined : parseSubnet(service_subnet);
  if (service_subnet === undefined || service === undefined) return [];
  const reserved = [nthAddress(service_subnet, 0), nthAddress(service_subnet, 1)];
  const check = (steps: (string | number)[], address: unknown): Problem[] => {
    if (typeof address !== 'string' || (subnetContains(service, address) && !reserved.includes(address))) return [];
    const hint = reserved.includes(address)
      ? 'the first two addresses are reserved for the network and the Kubernetes API'
      : 'a cluster IP must be inside service_subnet';
    return [problemAt(steps, address, { code: 'dns-address', want: `an address inside ${service_subnet}`, hint })];
  };
  return [
    ...check(['cluster_dns_address'], cluster_dns_address),
    ...kubeletSections(fields).flatMap(({ steps, kubelet }) => {
      const declared = kubelet.config?.['clusterDNS'];
      if (!Array.isArray(declared)) return [];
      return declared.flatMap((address, index) => check([...steps, 'config', 'clusterDNS', index], address));
    }),
  ];
}

/** Kubelet settings of the whole cluster and of each pool. */
export function kubeletSections({
  options,
  pools = [],
}: Pick<DeclarationParts['fields'], 'options' | 'pools'>): { steps: PathStep[]; kubelet: Pool['kubelet'] }[] {
  return [
    ...(options === undefined ? [] : [{ steps: ['options', 'kubelet'], kubelet: options.kubelet }]),
    ...pools.map(({ kubelet }, index) => ({ steps: ['pools', index, 'kubelet'], kubelet })),
  ];
}

/** Prefix length of a node's pod CIDR: the declared length, or else 24 (64 for IPv6). */
export function nodeCidrMaskSize(podSubnet: string | undefined, declared: number | undefined): number {
  return declared ?? (podSubnet?.includes(':') ? 64 : 24);
}

function podSubnetProblems({ fields, nodes }: DeclarationParts, { pod }: Networks): Problem[] {
  const { pod_subnet, node_cidr_mask_size } = fields;
  if (pod === undefined) return [];
  const mask = nodeCidrMaskSize(pod_subnet, node_cidr_mask_size);
  const steps = node_cidr_mask_size === undefined ? ['pod_subnet'] : ['node_cidr_mask_size'];
  const maxMask = Math.min(pod.prefix + 16, pod.family === 4 ? 30 : 126);
  if (mask < pod.prefix || mask > maxMask) {
    const want = `a prefix length from /${pod.prefix} to /${maxMask} for each node’s pod CIDR in ${pod_subnet}`;
    return [
      problemAt(steps, node_cidr_mask_size ?? pod_subnet, {
        code: 'pod-subnet-size',
        want,
        hint: `node_cidr_mask_size is ${mask}`,
      }),
    ];
  }
  const podCidrCount = subnetSize({ ...pod, prefix: pod.prefix }) / subnetSize({ ...pod, prefix: mask });
  if (podCidrCount >= BigInt(nodes.length)) return [];
  const hint = `${pod_subnet} has room for ${podCidrCount} pod CIDRs of size /${mask}, but there are ${nodes.length} nodes`;
  return [
    problemAt(steps, pod_subnet, {
      code: 'pod-subnet-size',
      want: `a pod CIDR for each of ${nodes.length} nodes`,
      hint,
    }),
  ];
}

const cidrAllocationFlags = [
  'allocate-node-cidrs',
  'cluster-cidr',
  'node-cidr-mask-size',
  'node-cidr-mask-size-ipv4',
  'node-cidr-mask-size-ipv6',
];

/**
 * Pod CIDRs come from pod_subnet or from extra_args of the controller-manager, but not from both. A CNI file that uses `$POD_CIDR` needs
 * one of these two sources.
 */
function nodeCidrProblems({ fields }: DeclarationParts): Problem[] {
  const { options, pod_subnet } = fields;
  if (options === undefined) return [];
  const extraArgs = options['kube-controller-manager'].extra_args;
  if (pod_subnet !== undefined)
    return extraArgs.flatMap((entry, index) => {
      const name = flagOf(entry)?.name ?? '';
      if (!cidrAllocationFlags.includes(name)) return [];
      const hint = `--${name} is a managed flag: its value is derived from pod_subnet and node_cidr_mask_size`;
      return [
        problemAt(['options', 'kube-controller-manager', 'extra_args', index], entry, {
          code: 'managed-flag',
          want: `no --${name} here`,
          hint,
        }),
      ];
    });
  const usesPlaceholder = kubeletSections(fields).some(({ kubelet }) =>
    kubelet.cni_conf_file?.content.includes(POD_CIDR_PLACEHOLDER),
  );
  if (!usesPlaceholder || booleanFlag(extraArgs, 'allocate-node-cidrs') === 'true') return [];
  const finding = {
    code: 'required',
    got: redactedValueText(undefined),
    want: `a pod_subnet, because cni_conf_file uses ${POD_CIDR_PLACEHOLDER}`,
    hint: 'for example pod_subnet: 10.244.0.0/16',
  };
  return [problemAt(['pod_subnet'], undefined, finding)];
}
