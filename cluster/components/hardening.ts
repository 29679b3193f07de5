import { defaultsOf } from '../declaration/defaults.ts';
import { bind } from './container.ts';
import type { BindMount, ComponentSpec } from './spec.ts';

/**
 * Restricts which host files the container sees and which capabilities it has. The restrictions depend on the version of the default
 * settings, which the cluster declares in `defaults`.
 */
export function hardenedSpec(spec: ComponentSpec, defaultsVersion: number): ComponentSpec {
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
