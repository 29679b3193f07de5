import { wantedSpec } from '../../cluster/decide/wanted-spec.ts';
import { fateOf } from '../../cluster/destruction.ts';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import type { Component } from '../../cluster/components/component.ts';
import type { ComponentSpec } from '../../cluster/components/spec.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { departedNode } from '../../cluster/declaration/enrolled.ts';
import { nodeAt, nodeNamed } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { ComponentMandate, NodeMandate } from '../contracts/mandates.ts';
import type { AcceptedDeclarations } from '../declarations.ts';
import type { LocalPort } from '../node/connection.ts';
import type { NodeDocker } from '../node/docker.ts';
import type { NodeFiles } from '../node/files.ts';
import type { NodeHost } from '../node/machine.ts';
import type { Nodes } from '../node/nodes.ts';
import { nodeTarget } from '../node/target.ts';
import type { Vault } from '../vault/vault.ts';
import { pullOptions } from './registry-logins.ts';
import type { Store } from '../store/store.ts';

/** The node that an activity works on, as the mandate's revision declares it. */
export interface NodePlace {
  declaration: Declaration;
  node: NodeDeclaration;
  docker: NodeDocker;
  files: NodeFiles;
  /** Pulls an image on the node, with the declared login for its registry. */
  pull: (image: string) => Promise<void>;
  /** Opens a port that only programs of the node can reach. */
  openLocalPort: (port: number) => Promise<LocalPort>;
  machine: NodeHost;
  /** Unmet requirements of the node, as sentences. */
  preflight: () => Promise<string[]>;
  /** The wanted spec of a component here, with the recorded etcd membership or the recorded keys for Secrets. */
  wanted: (component: Component) => Promise<ComponentSpec>;
}

/** Limited access to a node that should no longer run anything of ours. */
export type BarePlace = Pick<NodePlace, 'declaration' | 'node' | 'docker' | 'files'>;

export interface Places {
  at(mandate: NodeMandate): Promise<NodePlace>;
  /**
   * A node that has left the declaration, or any node of a cluster that this mandate destroys.
   * @throws CkeError StalePlan for a node that is declared, or is not on record
   */
  departed(mandate: NodeMandate): Promise<BarePlace>;
  /** A declared node, or one that has left. */
  anywhere(mandate: NodeMandate): Promise<BarePlace>;
  /** The node of an etcd member, even if the node has left the declaration: the member counts until it is removed. */
  ofMember(mandate: NodeMandate): Promise<NodePlace>;
}

interface PlacePorts {
  declarations: AcceptedDeclarations;
  nodes: Nodes;
  store: Pick<Store, 'records' | 'destructions'>;
  vault: Pick<Vault, 'registryLogin'>;
}

export function createPlaces({ declarations, nodes, store, vault }: PlacePorts): Places {
  const bare = (declaration: Declaration, node: NodeDeclaration): BarePlace => ({
    declaration,
    node,
    docker: nodes.docker(nodeTarget(declaration, node)),
    files: nodes.files(declaration, node),
  });
  const isGivenUp = async ({ cluster, epoch }: NodeMandate): Promise<boolean> =>
    fateOf(await store.destructions.get(cluster), epoch) === 'given up';
  const departed = async (mandate: NodeMandate): Promise<BarePlace> => {
    const { cluster, revision, node: name } = mandate;
    const { declaration } = await declarations.get(cluster, revision);
    const declared = nodeNamed(declaration, name);
    if (declared !== undefined && (await isGivenUp(mandate))) return bare(declaration, declared);
    const { enrolled: known } = await store.records.ofNode(cluster, name);
    if (known === undefined) throw stale(name, `${name} is not on record`);
    const here = declared ?? nodeAt(declaration, known.address);
    if (here !== undefined) throw stale(name, `${here.name} (${here.address}) is declared: it is not cleaned`);
    return bare(declaration, departedNode(name, known));
  };
  const whole = (declaration: Declaration, node: NodeDeclaration): NodePlace => {
    const here = bare(declaration, node);
    const pull = async (image: string) => here.docker.pull(image, await pullOptions(vault, declaration, image));
    return {
      ...here,
      pull,
      openLocalPort: (port) => nodes.openLocalPort(nodeTarget(declaration, node), port),
      machine: nodes.machine(declaration, node),
      preflight: () => nodes.preflight(declaration, node, pull),
      wanted: async (component) => {
        const recorded = component === 'etcd' || component === 'kube-apiserver';
        if (!recorded) return componentSpec({ declaration, node, component });
        const records = await store.records.all(declaration.name);
        const wanted = wantedSpec({ declaration, observation: { records }, node }, component);
        if (wanted === undefined) throw noMembership(node.name);
        return componentSpec(wanted);
      },
    };
  };
  return {
    async at({ cluster, revision, node: name }) {
      const { declaration } = await declarations.get(cluster, revision);
      const node = nodeNamed(declaration, name);
      if (node === undefined) throw notDeclared(name, revision);
      return whole(declaration, node);
    },
    async ofMember(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      return whole(declaration, nodeNamed(declaration, mandate.node) ?? (await departed(mandate)).node);
    },
    departed,
    async anywhere(mandate) {
      const { declaration } = await declarations.get(mandate.cluster, mandate.revision);
      const node = nodeNamed(declaration, mandate.node);
      return node === undefined ? departed(mandate) : bare(declaration, node);
    },
  };
}

/** Name of a component on a node, for errors. */
export function placeName({ node, component }: Pick<ComponentMandate, 'node' | 'component'>): string {
  return `${component} on ${node}`;
}

const notDeclared = (node: string, revision: number): CkeError =>
  stale(node, `${node} is not in revision ${revision} of the declaration`);

const noMembership = (node: string): CkeError => stale(node, `${node} has no etcd membership on record`);

function stale(node: string, message: string): CkeError {
  return new CkeError({ code: 'StalePlan', message, node, remedy: 'never' });
}
