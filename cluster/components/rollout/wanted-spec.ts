import { componentSpec } from '../component-spec.ts';
import type { Component } from '../component.ts';
import type { Declaration, NodeDeclaration } from '../../declaration/declaration.ts';
import { apiServerCiphers } from '../../encryption/key-change.ts';
import { nodeNamed } from '../../declaration/nodes.ts';
import type { ClusterRecords, Observation } from '../../observation.ts';
import { etcdMembershipOf } from '../../etcd/membership/etcd-membership.ts';

interface WantedSpecContext {
  declaration: Declaration;
  observation: { records: ClusterRecords };
  node: NodeDeclaration;
}

/**
 * Returns the inputs for the spec that a component should have on a node. They come from the declaration, and from the recorded etcd
 * memberships and encryption keys. Returns undefined for etcd on a node without a membership, and for a vault-kms that is still in use but
 * no longer declared.
 */
export function wantedSpec(
  { declaration, observation, node }: WantedSpecContext,
  component: Component,
): Parameters<typeof componentSpec>[0] | undefined {
  const wanted = { declaration, node, component };
  if (component === 'kube-apiserver') {
    const { encryption } = observation.records;
    return encryption === undefined ? wanted : { ...wanted, ciphers: apiServerCiphers(encryption) };
  }
  if (component === 'vault-kms') return declaration.secrets_encryption?.vault && wanted;
  if (component !== 'etcd') return wanted;
  const membership = etcdMembershipOf({ declaration, observation, node });
  return membership && { ...wanted, membership };
}

/** What a step that replaces a container would install, as data for the fingerprints of approvals and saved plans. */
export function installationOf(
  component: Component,
  name: string,
  { declaration, observation }: { declaration: Declaration; observation: Observation },
): object {
  const node = nodeNamed(declaration, name);
  const wanted = node && wantedSpec({ declaration, observation, node }, component);
  const seen = observation.nodes[name];
  return {
    spec: wanted && componentSpec(wanted),
    isDamaged: seen?.state === 'observed' && seen.damage?.[component] !== undefined,
    reissues: observation.records.rotations,
  };
}
