import { defaultsOf } from '../declaration/defaults.ts';
import { bind } from './container.ts';
import type { BindMount, ComponentSpec } from './spec.ts';

/**
 * Restricts which host files the container sees and which capabilities it has. The restrictions depend on `generation`, the version of the
 * default settings that the cluster declares in `defaults`.
 */
export function hardenedSpec(spec: ComponentSpec, generation: number): ComponentSpec {
  const { visibleFiles, capabilities } = defaultsOf(generation);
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
 * A component's files are stored in `.sets/<component>`, and reached through symlinks in shared folders. The container needs mounts of
 * both to see renewed certificates. The shared folders also hold other components' symlinks, which dangle inside the container.
 */
function ownFileMounts({ root, component, files }: ComponentSpec): BindMount[] {
  const folders = files.map(({ path }) => path.slice(0, path.indexOf('/', root.length + 1)));
  return [`${root}/.sets/${component}`, ...new Set(folders)].map((path) =>
    bind(path, { access: 'ro', source_kind: 'required' }),
  );
}
