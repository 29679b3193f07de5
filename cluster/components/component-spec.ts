import type { NodeDeclaration } from '../declaration/declaration.ts';
import { defaultsOf } from '../declaration/defaults.ts';
import { optionsOf } from '../declaration/pools.ts';
import { components, componentInfo, type Component } from './component.ts';
import { containerOf, bind } from './container.ts';
import type { ComponentDefinition, ComponentContext, ComponentSwitches } from './definition.ts';
import type { ComponentSpec, BindMount } from './spec.ts';
import { etcdRivers } from './specs/etcd-rivers.ts';
import { etcd } from './specs/etcd.ts';
import { kubeApiserver } from './specs/kube-apiserver.ts';
import { kubeControllerManager } from './specs/kube-controller-manager.ts';
import { kubeProxy } from './specs/kube-proxy.ts';
import { kubeScheduler } from './specs/kube-scheduler.ts';
import { kubelet } from './specs/kubelet.ts';
import { rivers } from './specs/rivers.ts';
import { vaultKms } from './specs/vault-kms.ts';

export const componentDefinitions: Record<Component, ComponentDefinition> = {
  rivers,
  'etcd-rivers': etcdRivers,
  etcd,
  'vault-kms': vaultKms,
  'kube-apiserver': kubeApiserver,
  'kube-controller-manager': kubeControllerManager,
  'kube-scheduler': kubeScheduler,
  kubelet,
  'kube-proxy': kubeProxy,
};

/**
 * Returns the desired spec of a component's container on a node. The spec contains no secrets. Equal declarations produce equal specs.
 * @throws RangeError if `membership` is missing for etcd, or if Vault's address is missing for vault-kms
 */
export function componentSpec({ component, ...context }: ComponentContext & { component: Component }): ComponentSpec {
  const { declaration, node } = context;
  const { container, ...files } = componentDefinitions[component].parts(context);
  const { image, options } = componentInfo[component];
  const params = { ...declaration.options, ...optionsOf(declaration, node) }[options];
  const spec = { component, container: containerOf(container, { image: declaration.images[image], params }), ...files };
  return hardenedSpec(spec, declaration.defaults);
}

/** The components that a node runs, in the order in which they are started. */
export function componentsOf(declaration: ComponentSwitches, node: NodeDeclaration): Component[] {
  return components.filter((component) => shouldRunComponent(declaration, node, component));
}

/** Whether a node should run this component. */
export function shouldRunComponent(
  declaration: ComponentSwitches,
  node: NodeDeclaration,
  component: Component,
): boolean {
  const rule = componentDefinitions[component].runs;
  if (rule !== 'always') return rule(declaration, node);
  return node.control_plane || componentInfo[component].runsOn === 'every node';
}

/**
 * Restricts which host files the container sees and which capabilities it has. The restrictions depend on the version of the default
 * settings, which the cluster declares in `defaults`.
 */
function hardenedSpec(spec: ComponentSpec, defaultsVersion: number): ComponentSpec {
  const { visibleFiles, capabilities } = defaultsOf(defaultsVersion);
  if (visibleFiles === 'of all components') return spec;
  const allowedCapabilities = capabilities === 'as Docker has them' ? capabilities : capabilities[spec.component];
  const mounts = spec.container.mounts.flatMap((mount) =>
    mount.destination === spec.root ? ownFileMounts(spec) : [mount],
  );
  return {
    ...spec,
    container: {
      ...spec.container,
      mounts,
      ...(allowedCapabilities !== 'as Docker has them' && { capabilities: allowedCapabilities }),
    },
  };
}

/**
 * A component's files are stored in `.sets/<component>`. The component reads them through symlinks in other folders, which it may share
 * with other components. To see renewed certificates, the container must mount both `.sets/<component>` and those folders. The symlinks
 * of other components dangle inside the container.
 */
function ownFileMounts({ root, component, files }: ComponentSpec): BindMount[] {
  const folders = files.map(({ path }) => path.slice(0, path.indexOf('/', root.length + 1)));
  return [`${root}/.sets/${component}`, ...new Set(folders)].map((path) =>
    bind(path, { access: 'ro', source_kind: 'required' }),
  );
}
