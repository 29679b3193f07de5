import type { Declaration, NodeDeclaration } from '../declaration/declaration.ts';
import { flagValue } from '../declaration/extra-args.ts';
import type { Json } from '../declaration/service-options.ts';
import type { Cipher } from '../encryption/cipher.ts';
import type { ContainerParts } from './container.ts';
import type { ComponentSpec } from './spec.ts';

/**
 * How an etcd member is started (W-04 to W-06). At the `first` start, the member has an empty data directory, and joins or bootstraps a
 * cluster. Every later start is `settled`: the member uses its existing data, and fails if the data directory is empty.
 */
export type EtcdMembershipSpec =
  | { start: 'settled'; directory: string }
  | {
      start: 'first';
      directory: string;
      /** The value of `--initial-cluster-token`. */
      token: string;
      /** The value of `--initial-cluster-state`. */
      cluster: 'new' | 'existing';
      /** All members of the initial cluster, this one included. */
      members: { name: string; address: string }[];
    };

/** A component's container, files and health port on a node. `componentSpec` adds its image and the user's settings. */
export interface ComponentDefinition {
  /**
   * Whether a node runs the component. `always` means every node that `runsOn` (component.ts) selects. If a release adds an `always`
   * component, existing clusters get the component too.
   */
  runs: 'always' | ((declaration: ComponentSwitches, node: NodeDeclaration) => boolean);
  /** @throws RangeError if `membership` is missing for etcd, or if Vault's address is missing for vault-kms */
  parts(context: ComponentContext): Pick<ComponentSpec, 'root' | 'files'> & { container: ContainerParts };
  /**
   * Where the component reports its health. With `none`, the component counts as healthy while its container runs, except for etcd and
   * API servers, which have their own health checks.
   */
  healthPort: 'none' | ((context: Pick<ComponentContext, 'declaration' | 'node'>) => HealthPort);
}

/** The parts of a declaration that turn components on and off. */
export type ComponentSwitches = Pick<Declaration, 'options' | 'secrets_encryption'>;

export interface ComponentContext {
  declaration: Declaration;
  node: NodeDeclaration;
  /** How the etcd member is started; absent for other components. */
  membership?: EtcdMembershipSpec;
  /** The ciphers that encrypt Secrets in etcd. By default, the cluster's initial keys in Vault are used. */
  ciphers?: Cipher[] | undefined;
}

/** Where a component reports its health. */
export interface HealthPort {
  scheme: 'http' | 'https';
  port: number;
  /** Path that answers 200 while the component is healthy. */
  path: string;
  /** Whether the port is reachable over the network, or only from the node itself. */
  from: 'network' | 'node';
}

/** Returns `node` if a port that listens on `address` is reachable only from the node itself, and `network` otherwise. */
export function reachabilityOf(address: Json | undefined): HealthPort['from'] {
  return typeof address === 'string' && /^(127\.|localhost|\[?::1\b)/u.test(address) ? 'node' : 'network';
}

/** The health port of a component that listens with TLS on the address in `--bind-address`. */
export function tlsHealthPort(port: number, { extra_args }: { extra_args: readonly string[] }): HealthPort {
  return { scheme: 'https', port, path: '/healthz', from: reachabilityOf(flagValue(extra_args, 'bind-address')) };
}
