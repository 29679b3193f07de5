import { overlay } from '../components/component-config.ts';
import type { Declaration, NodeDeclaration } from './declaration.ts';
import { flagOf } from './extra-args.ts';
import { flannelCniFile } from './pod-network.ts';
import type { ConfigDocument, Options, ServiceParams, Taint } from './service-options.ts';

/** A named group of nodes. The pool's settings are merged over the cluster's settings. */
export type Pool = Declaration['pools'][number];

/** The components whose options a pool can change. */
export type NodeOptions = Pick<Options, 'kubelet' | 'kube-proxy'>;

type WithPools = Pick<Declaration, 'options' | 'pools'> & Partial<Pick<Declaration, 'network'>>;

/** The pool of a node, or undefined. */
export function poolOf({ pools }: Pick<WithPools, 'pools'>, { pool }: Pick<NodeDeclaration, 'pool'>): Pool | undefined {
  return pool === undefined ? undefined : pools.find(({ name }) => name === pool);
}

/**
 * The options of kubelet and kube-proxy on a node: the pool's options, merged over the cluster's options. Flags and environment variables
 * are merged by name, and bind mounts by destination. Configuration documents are merged with `overlay`: mappings are merged, and lists
 * are replaced. For any other field, the pool's value replaces the cluster's value. `network: flannel` adds its CNI configuration.
 */
export function optionsOf(declaration: WithPools, node: Pick<NodeDeclaration, 'pool'>): NodeOptions {
  const { options: declared, network } = declaration;
  const options =
    network === 'flannel' ? { ...declared, kubelet: { ...declared.kubelet, cni_conf_file: flannelCniFile } } : declared;
  const pool = poolOf(declaration, node);
  if (pool === undefined) return options;
  return {
    kubelet: mergeOptions(options.kubelet, pool.kubelet),
    'kube-proxy': mergeOptions(options['kube-proxy'], pool['kube-proxy']),
  };
}

type ParamsWithConfig = ServiceParams & { config?: ConfigDocument };

function mergeOptions<Settings extends ParamsWithConfig>(
  base: Settings,
  overrides: ParamsWithConfig & Partial<NoInfer<Settings>>,
): Settings {
  return { ...base, ...overrides, ...mergeParams(base, overrides), ...mergeConfig(base.config, overrides.config) };
}

function mergeParams(base: ServiceParams, overrides: ServiceParams): ServiceParams {
  const flags = new Set(overrides.extra_args.map(flagName));
  const destinations = new Set(overrides.extra_binds.map(({ destination }) => destination));
  return {
    extra_args: [...base.extra_args.filter((entry) => !flags.has(flagName(entry))), ...overrides.extra_args],
    extra_binds: [
      ...base.extra_binds.filter(({ destination }) => !destinations.has(destination)),
      ...overrides.extra_binds,
    ],
    extra_env: { ...base.extra_env, ...overrides.extra_env },
  };
}

function mergeConfig(base?: ConfigDocument, overrides?: ConfigDocument): { config?: ConfigDocument } {
  if (base === undefined || overrides === undefined) return {};
  return { config: { ...overlay(base, overrides), apiVersion: overrides.apiVersion, kind: overrides.kind } };
}

const flagName = (entry: string): string => flagOf(entry)?.name ?? entry;

/** Merges the labels and taints of a node with those of its pool. On a conflict, the node's own label or taint takes precedence. */
export function attributesWithPool(
  { labels, taints }: Pick<NodeDeclaration, 'labels' | 'taints'>,
  pool: Pick<Pool, 'labels' | 'taints'> | undefined,
): Pick<NodeDeclaration, 'labels' | 'taints'> {
  if (pool === undefined) return { labels, taints };
  const isSetOnNode = (one: Taint) => taints.some(({ key, effect }) => key === one.key && effect === one.effect);
  return {
    labels: { ...pool.labels, ...labels },
    taints: [...pool.taints.filter((one) => !isSetOnNode(one)), ...taints],
  };
}
