import { componentSpec } from '../../cluster/components/component-spec.ts';
import type { Component } from '../../cluster/components/component.ts';
import { wantedSpec } from '../../cluster/components/rollout/wanted-spec.ts';
import type { ComponentSpec } from '../../cluster/components/spec.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { departedNode } from '../../cluster/declaration/enrolled.ts';
import { nodeAt, nodeNamed } from '../../cluster/declaration/nodes.ts';
import { loginAddress, loginFor, registryOf } from '../../cluster/declaration/private-registries.ts';
import { CkeError } from '../../cluster/errors.ts';
import { destructionStateOf } from '../../cluster/nodes/destruction.ts';
import type { ComponentMandate, NodeMandate } from '../../cluster/reconcile/mandates.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Store } from '../store/store.ts';
import { secretsMount } from '../vault/paths.ts';
import type { Vault } from '../vault/vault.ts';
import type { NodeDocker } from './docker/docker.ts';
import type { PullOptions } from './docker/image-calls.ts';
import type { NodeFiles } from './files/files.ts';
import type { NodeHost } from './machine.ts';
import type { Nodes } from './nodes.ts';
import type { LocalPortResult } from './ssh/connection.ts';
import { nodeTarget } from './target.ts';

/**
 * Access to the node that an activity works on. The activity's input (its mandate) selects the node and the revision of the declaration.
 */
export interface NodeAccess {
  declaration: Declaration;
  node: NodeDeclaration;
  docker: NodeDocker;
  files: NodeFiles;
  /** Pulls an image on the node, with the declared login for its registry. */
  pull: (image: string) => Promise<void>;
  /** Connects to a port that is reachable only from the node itself. */
  openLocalPort: (port: number) => Promise<LocalPortResult>;
  machine: NodeHost;
  /** Unmet requirements of the node, as sentences. */
  preflight: () => Promise<string[]>;
  /**
   * The wanted spec of a component on this node. Two specs need records from the management etcd: etcd's spec depends on the node's
   * membership, and the API server's spec depends on the encryption keys for Secrets.
   */
  wanted: (component: Component) => Promise<ComponentSpec>;
}

/** Limited access to a node: enough to remove this cluster's containers and files from the node. */
export type LimitedNodeAccess = Pick<NodeAccess, 'declaration' | 'node' | 'docker' | 'files'>;

export interface NodeLookup {
  /** Returns a declared node. @throws CkeError StalePlan if the mandate's revision does not declare the node */
  declared(mandate: NodeMandate): Promise<NodeAccess>;
  /**
   * Returns a node that was removed from the declaration, or any node of a cluster that the calling operation is destroying.
   * @throws CkeError StalePlan in all other cases: the node is still declared, or the store has no record of it
   */
  departed(mandate: NodeMandate): Promise<LimitedNodeAccess>;
  /** Returns a node that is declared or was removed from the declaration. */
  declaredOrDeparted(mandate: NodeMandate): Promise<LimitedNodeAccess>;
  /**
   * Returns the node of an etcd member, even if the node was removed from the declaration. The member counts towards the quorum until it
   * is removed from etcd.
   */
  ofMember(mandate: NodeMandate): Promise<NodeAccess>;
}

interface NodeLookupDeps {
  declarations: AcceptedDeclarations;
  nodes: Nodes;
  store: Pick<Store, 'records' | 'destructions'>;
  vault: Pick<Vault, 'registryLogin'>;
}

export function createNodeLookup({ declarations, nodes, store, vault }: NodeLookupDeps): NodeLookup {
  const limitedAccess = (declaration: Declaration, node: NodeDeclaration): LimitedNodeAccess => ({
    declaration,
    node,
    docker: nodes.docker(nodeTarget(declaration, node)),
    files: nodes.files(declaration, node),
  });
  const isBeingDestroyed = async ({ cluster, epoch }: NodeMandate): Promise<boolean> =>
    destructionStateOf(await store.destructions.get(cluster), epoch) === 'given up';
  const departed = async (mandate: NodeMandate): Promise<LimitedNodeAccess> => {
    const { cluster, revision, node: name } = mandate;
    const { declaration } = await declarations.get(cluster, revision);
    const declared = nodeNamed(declaration, name);
    if (declared !== undefined && (await isBeingDestroyed(mandate))) return limitedAccess(declaration, declared);
    const { enrolled } = await store.records.ofNode(cluster, name);
    if (enrolled === undefined) throw stalePlanError(name, `${name} is not on record`);
    const stillDeclared = declared ?? nodeAt(declaration, enrolled.address);
    if (stillDeclared !== undefined)
      throw stalePlanError(
        name,
        `${stillDeclared.name} (${stillDeclared.address}) is declared, so it can't be cleaned up`,
      );
    return limitedAccess(declaration, departedNode(name, enrolled));
  };
  const fullAccess = (declaration: Declaration, node: NodeDeclaration): NodeAccess => {
    const base = limitedAccess(declaration, node);
    const pull = async (image: string) => base.docker.pull(image, await pullOptions(vault, declaration, image));
    return {
      ...base,
      pull,
      openLocalPort: (port) => nodes.openLocalPort(nodeTarget(declaration, node), port),
      machine: nodes.machine(declaration, node),
      preflight: () => nodes.preflight(declaration, node, pull),
      wanted: async (component) => {
        const dependsOnRecords = component === 'etcd' || component === 'kube-apiserver';
        if (!dependsOnRecords) return componentSpec({ declaration, node, component });
        const records = await store.records.all(declaration.name);
        const wanted = wantedSpec({ declaration, observation: { records }, node }, component);
        if (wanted === undefined) throw noMembership(node.name);
        return componentSpec(wanted);
      },
    };
  };
  return {
    async declared({ cluster, revision, node: name }) {
      const { declaration } = await declarations.get(cluster, revision);
      const node = nodeNamed(declaration, name);
      if (node === undefined) throw notDeclared(name, revision);
      return fullAccess(declaration, node);
    },
    async ofMember(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      return fullAccess(declaration, nodeNamed(declaration, mandate.node) ?? (await departed(mandate)).node);
    },
    departed,
    async declaredOrDeparted(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const node = nodeNamed(declaration, mandate.node);
      return node === undefined ? departed(mandate) : limitedAccess(declaration, node);
    },
  };
}

/** Name of a component on a node, for errors. */
export function describeComponentOnNode({ node, component }: Pick<ComponentMandate, 'node' | 'component'>): string {
  return `${component} on ${node}`;
}

const notDeclared = (node: string, revision: number): CkeError =>
  stalePlanError(node, `${node} is not in revision ${revision} of the declaration`);

const noMembership = (node: string): CkeError => stalePlanError(node, `${node} has no etcd membership on record`);

function stalePlanError(node: string, message: string): CkeError {
  return new CkeError({ code: 'StalePlan', message, node, remedy: 'never' });
}

/**
 * Returns the options for pulling an image: the declared registry login, and the fix to suggest if the registry refuses the pull. The
 * login is read from Vault for each pull.
 * @throws CkeError if the login can't be read from Vault
 */
export async function pullOptions(
  vault: Pick<Vault, 'registryLogin'>,
  declaration: Declaration,
  image: string,
): Promise<PullOptions> {
  const registry = loginFor(declaration, image);
  if (registry === undefined) return { cure: undeclaredRegistryFix(declaration.name, registryOf(image)) };
  const { credentials_secret: entry } = registry;
  const login = await vault.registryLogin({ cluster: declaration.name, entry });
  return {
    auth: { ...login, serveraddress: loginAddress(registry) },
    cure: `correct USERNAME:PASSWORD in Vault: vault kv patch -mount=${secretsMount(declaration.name)} registries ${entry}=@FILE, then: cke-client reconcile`,
  };
}

const undeclaredRegistryFix = (cluster: string, host: string): string =>
  `store the registry login as USERNAME:PASSWORD in Vault: vault kv patch -mount=${secretsMount(cluster)} registries LOGIN=@FILE (for the first login, use vault kv put), then declare private_registries: [{host: ${host}, credentials_secret: LOGIN}] and run: cke-client apply cluster.yaml`;
