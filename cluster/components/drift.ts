import { canonicalJson } from '../canonical.ts';
import { changeText, shortList, listDrift, shorten } from './drift-text.ts';
import { fileDrift } from './file-drift.ts';
import { specText, type BindMount, type ComponentSpec, type ContainerSpec } from './spec.ts';

/**
 * Maximum length of the text that `explainDrift` returns, in characters. The text is shown in step titles and in `cke-client history`, and
 * must fit on one terminal line.
 */
const maxExplanationLength = 160;

/**
 * Explains how a container's spec (`labelJson`, from its label) differs from the desired spec. Lists the changed fields as `old → new` in
 * at most 160 characters, or returns undefined if nothing differs. Certificate lifetimes and renewal times are ignored, because changing
 * them does not require a new container.
 */
export function explainDrift(wanted: ComponentSpec, labelJson: string | undefined): string | undefined {
  if (labelJson === undefined) return 'it does not say which specification it was made from';
  if (labelJson === specText(wanted)) return undefined;
  const current = parseSpec(labelJson);
  if (current === undefined) return 'its specification can’t be read';
  if (comparable(current) === comparable(wanted)) return undefined;
  const differences = [
    ...containerDrift(current.container, wanted.container),
    ...fileDrift(current.files, wanted.files),
  ];
  return shorten(
    differences.length === 0 ? 'its specification has another form' : differences.join('; '),
    maxExplanationLength,
  );
}

/** Parses the spec in a container's label. Returns undefined if the text is not in the format that this program writes. */
export function parseSpec(text: string): ComponentSpec | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return isSpec(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** Checks that the value has the arrays that `explainDrift` compares. Another release may have written the label in a different format. */
function isSpec(value: unknown): value is ComponentSpec {
  if (typeof value !== 'object' || value === null || !('container' in value) || !('files' in value)) return false;
  const { container, files } = value;
  if (typeof container !== 'object' || container === null || !Array.isArray(files)) return false;
  return ['command', 'mounts', 'tmpfs'].every((field) => Array.isArray(Reflect.get(container, field)));
}

function comparable(spec: ComponentSpec): string {
  const files = spec.files.map((file) =>
    'certificate' in file
      ? { ...file, certificate: { ...file.certificate, lifetimeHours: 0, renewBeforeHours: 0 } }
      : file,
  );
  return canonicalJson({ ...spec, files });
}

function containerDrift(current: ContainerSpec, wanted: ContainerSpec): string[] {
  return [
    ...scalarDrift('image', current.image, wanted.image),
    ...scalarDrift('privilege', current.privilege, wanted.privilege),
    ...scalarDrift('capabilities', capabilityText(current), capabilityText(wanted)),
    ...listDrift('args', current.command, wanted.command, argumentName),
    ...envDrift(current.env ?? {}, wanted.env),
    ...mountDrift(current, wanted),
    ...scalarDrift('root_filesystem', current.root_filesystem ?? 'read-only', wanted.root_filesystem ?? 'read-only'),
    ...scalarDrift('pid', current.pid, wanted.pid),
    ...scalarDrift('restart', current.restart, wanted.restart),
    ...scalarDrift('stop_seconds', current.stop_seconds, wanted.stop_seconds),
  ];
}

/** A change of the mount namespace changes every mount, so the single mounts are not listed then. */
function mountDrift(current: ContainerSpec, wanted: ContainerSpec): string[] {
  if (current.mount_namespace !== wanted.mount_namespace)
    return [`it is to see the files of its ${wanted.mount_namespace ?? 'container'}`];
  return [
    ...listDrift(
      'mounts',
      current.mounts.map(mountText),
      wanted.mounts.map(mountText),
      (text) => text.split(' ')[0] ?? '',
    ),
    ...listDrift('tmpfs', current.tmpfs, wanted.tmpfs, (text) => text),
  ];
}

function scalarDrift(field: string, current: string | number, wanted: string | number): string[] {
  return current === wanted ? [] : [`${field}: ${changeText(String(current), String(wanted))}`];
}

function capabilityText({ capabilities }: ContainerSpec): string {
  return capabilities === undefined ? 'as Docker has them' : capabilities.join(', ') || 'none';
}

function argumentName(argument: string): string {
  return argument.split('=')[0] ?? '';
}

/** Reports only the names of changed variables, because their values may be secret. */
function envDrift(current: Record<string, string>, wanted: Record<string, string>): string[] {
  const names = new Set([...Object.keys(current), ...Object.keys(wanted)]);
  const changed = [...names].filter((name) => current[name] !== wanted[name]);
  return changed.length === 0 ? [] : [`env: ${shortList(changed)} changed`];
}

function mountText({ source, destination, access, propagation, source_kind, selinux_label }: BindMount): string {
  const label = selinux_label && `selinux_label=${selinux_label}`;
  const words = [
    destination,
    source === destination ? undefined : `from ${source}`,
    access,
    propagation,
    source_kind,
    label,
  ];
  return words.filter((word) => word !== undefined).join(' ');
}
