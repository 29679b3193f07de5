import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { flagValue } from '../declaration/extra-args.ts';
import type { Json } from '../declaration/service-options.ts';
import type { Cipher } from '../encryption/cipher.ts';
import type { ContainerParts } from './container.ts';
import type { EtcdMembershipSpec } from './etcd.ts';
import type { ComponentSpec } from './spec.ts';

/** A component's container, files and health port on a node. `componentSpec` adds its image and the user's settings. */
export interface ComponentDefinition {
  /** Whether a node runs the component. `always` means all nodes that `runsOn` names (component.ts), in clusters that exist, too. */
  runs: 'always' | ((declaration: ComponentSwitches, node: NodeDeclaration) => boolean);
  /** @throws RangeError for etcd without a membership, and for vault-kms without Vault's address: no container can be defined */
  parts(place: ComponentPlace): Pick<ComponentSpec, 'root' | 'files'> & { container: ContainerParts };
  /** The health port. Components without one count as healthy while they run; etcd and API servers are checked in other ways. */
  healthPort: 'none' | ((place: Pick<ComponentPlace, 'declaration' | 'node'>) => HealthPort);
}

/** The parts of a declaration that turn components on and off. */
export type ComponentSwitches = Pick<Declaration, 'options' | 'secrets_encryption'>;

export interface ComponentPlace {
  declaration: Declaration;
  node: NodeDeclaration;
  /** How the etcd member is started; absent for other components. */
  membership?: EtcdMembershipSpec;
  /** Ciphers for Secrets in etcd. If absent, the keys that Vault had when the cluster was created are used. */
  ciphers?: Cipher[] | undefined;
}

/** Where a component reports its health. */
export interface HealthPort {
  scheme: 'http' | 'https';
  port: number;
  /** Path that answers 200 while the component is healthy. */
  path: string;
  /** From where the port can be reached: the network, or only the node itself. */
  from: 'network' | 'node';
}

/** From where a port that listens on this address can be reached. */
export function reachOf(address: Json | undefined): HealthPort['from'] {
  return typeof address === 'string' && /^(127\.|localhost|\[?::1\b)/u.test(address) ? 'node' : 'network';
}

/** The health port of a component that listens with TLS on the address in `--bind-address`. */
export function tlsHealthPort(port: number, { extra_args }: { extra_args: readonly string[] }): HealthPort {
  return { scheme: 'https', port, path: '/healthz', from: reachOf(flagValue(extra_args, 'bind-address')) };
}
