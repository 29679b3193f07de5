import { addonSource } from '../addons.ts';
import type { Declaration, NodeDeclaration } from '../declaration.ts';
import { nodeCidrMaskSize } from '../rules/network-rules.ts';
import { withCalico } from '../pod-network.ts';
import { attributesWithPool, poolOf } from '../pools.ts';
import { resolveImages } from './resolved-images.ts';
import type { DeclarationInput } from '../schema/schema.ts';
import { nthAddress } from '../subnet.ts';

const DNS_ADDRESS_OFFSET = 10;
const RENEW_BEFORE_HOURS = 720;

/** Completes a valid document with the fields that are derived from other fields. */
export function normalise(input: DeclarationInput): Declaration {
  const { certificates, constraints, images, kubernetes_version, node_cidr_mask_size, nodes, pod_subnet } = input;
  const addons = input.addons.map((addon) => ({ ...addon, source: addonSource(addon) ?? '' }));
  return {
    ...input,
    nodes: nodes.map((node) => normalisedNode(input, node)),
    node_cidr_mask_size: nodeCidrMaskSize(pod_subnet, node_cidr_mask_size),
    cluster_dns_address: input.cluster_dns_address ?? nthAddress(input.service_subnet, DNS_ADDRESS_OFFSET),
    images: resolveImages(kubernetes_version, images, input),
    addons: input.network === 'calico' ? withCalico(addons, images.registry_mirror) : addons,
    certificates: {
      ...certificates,
      renew_before_hours:
        certificates.renew_before_hours ?? Math.min(RENEW_BEFORE_HOURS, certificates.lifetime_hours / 3),
    },
    constraints: {
      ...constraints,
      control_plane_count: constraints.control_plane_count ?? nodes.filter((node) => node.control_plane).length,
    },
  };
}

function normalisedNode(input: DeclarationInput, node: DeclarationInput['nodes'][number]): NodeDeclaration {
  const { port } = input.ssh;
  const attributes = attributesWithPool(node, poolOf(input, node));
  return { ...node, ...attributes, name: node.hostname ?? node.address, ssh: { port, ...node.ssh } };
}
