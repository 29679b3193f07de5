import type { Json } from '../../declaration/service-options.ts';
import type { CgroupDriver, ContainerdFile } from './facts.ts';
import { shellWord } from './unmet-requirement.ts';

/** containerd's configuration, and the release that reads it. */
export interface ContainerdConfig {
  /** The main file, followed by the files that it imports, in the order in which containerd reads them. */
  files: readonly [ContainerdFile, ...ContainerdFile[]];
  major: 1 | 2;
}

/** Where one version of the file format keeps the settings for pods. */
interface Layout {
  /** The table with `default_runtime_name` and `runtimes`. */
  runtimes: string[];
  pauseImage: { table: string[]; key: string };
}

const layoutOfPlugin = (plugin: string): Layout => ({
  runtimes: ['plugins', plugin, 'containerd'],
  pauseImage: { table: ['plugins', plugin], key: 'sandbox_image' },
});

const [shortName, fullName] = ['cri', 'io.containerd.grpc.v1.cri'];

const layoutOfVersion3: Layout = {
  runtimes: ['plugins', 'io.containerd.cri.v1.runtime', 'containerd'],
  pauseImage: { table: ['plugins', 'io.containerd.cri.v1.images', 'pinned_images'], key: 'sandbox' },
};

function layoutOf(file: ContainerdFile, { files: [main], major }: ContainerdConfig): Layout {
  if (lacksOnlyVersion(file)) return layoutOfPlugin(fullName);
  const version = valueAt(file.content, ['version']) ?? valueAt(main.content, ['version']) ?? 1;
  if (version === 2) return layoutOfPlugin(fullName);
  // containerd 2 converts the plugins' settings only from version 2. In a file of version 1 it looks for the names of version 3.
  return version === 1 && major === 1 ? layoutOfPlugin(shortName) : layoutOfVersion3;
}

/** Whether the file has nothing that needs the deprecated version 1 of the format, like a missing file or that of Docker's package. */
function lacksOnlyVersion({ content }: ContainerdFile): boolean {
  const disabled = valueAt(content, ['disabled_plugins']) ?? [];
  return (
    ['version', 'plugins', 'imports', 'required_plugins'].every((key) => valueAt(content, [key]) === undefined) &&
    Array.isArray(disabled) &&
    disabled.every((name) => name === shortName)
  );
}

function valueAt(value: Json | undefined, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (table, key) => (typeof table === 'object' && table !== null && !Array.isArray(table) ? table[key] : undefined),
    value,
  );
}

/** The files whose settings for pods count; later files win. containerd 1 does not merge a plugin's settings from several files. */
function filesInForce(config: ContainerdConfig): ContainerdFile[] {
  const withSettings = config.files.filter((file) => {
    const { runtimes, pauseImage } = layoutOf(file, config);
    return [runtimes, pauseImage.table].some((table) => valueAt(file.content, table.slice(0, 2)) !== undefined);
  });
  return config.major === 1 ? withSettings.slice(-1) : withSettings;
}

function settingOf(config: ContainerdConfig, pathIn: (layout: Layout) => string[]): Json | undefined {
  return filesInForce(config)
    .map((file) => valueAt(file.content, pathIn(layoutOf(file, config))))
    .findLast((value) => value !== undefined);
}

/** The table of the runtime that runs pods without a RuntimeClass. */
function defaultRuntimeTable(config: ContainerdConfig, layout: Layout): string[] {
  const name = settingOf(config, ({ runtimes }) => [...runtimes, 'default_runtime_name']);
  return [...layout.runtimes, 'runtimes', typeof name === 'string' && name !== '' ? name : 'runc'];
}

/** The cgroup driver with which containerd runs pods. */
export function cgroupDriverOf(config: ContainerdConfig): CgroupDriver {
  const values = [
    settingOf(config, (layout) => [...defaultRuntimeTable(config, layout), 'options', 'SystemdCgroup']),
    // The setting for the runtime io.containerd.runtime.v1.linux, which only containerd 1 has.
    config.major === 1 && settingOf(config, ({ pauseImage }) => [...pauseImage.table, 'systemd_cgroup']),
  ];
  return values.includes(true) ? 'systemd' : 'cgroupfs';
}

/** The image of the pods' sandboxes; undefined if containerd uses its default. */
export function pauseImageOf(config: ContainerdConfig): string | undefined {
  const image = settingOf(config, ({ pauseImage: { table, key } }) => [...table, key]);
  return typeof image === 'string' ? image : undefined;
}

/** Commands that change containerd's configuration. */
export interface ConfigEdit {
  /** Edit a copy of the file, and fail unless containerd can read the copy. */
  draft: string[];
  /** Put the copy in place, and restart containerd. */
  activate: string[];
}

export const restartContainerd = 'systemctl restart containerd';

export function setCgroupDriver(config: ContainerdConfig, driver: CgroupDriver): ConfigEdit {
  const type = settingOf(config, (layout) => [...defaultRuntimeTable(config, layout), 'runtime_type']);
  return edit(config, (layout) => {
    const table = defaultRuntimeTable(config, layout);
    return [
      // Once a file mentions a runtime, containerd 1 forgets that runtime's default type.
      ...(type === undefined ? [{ table, key: 'runtime_type', value: 'io.containerd.runc.v2' }] : []),
      { table: [...table, 'options'], key: 'SystemdCgroup', value: driver === 'systemd' },
    ];
  });
}

export function setPauseImage(config: ContainerdConfig, image: string): ConfigEdit {
  return edit(config, ({ pauseImage }) => [{ ...pauseImage, value: image }]);
}

interface Setting {
  table: string[];
  key: string;
  value: string | boolean;
}

/** Changes only the lines of the settings, so comments stay, and no command shows a password from the file. */
function edit(config: ContainerdConfig, settingsIn: (layout: Layout) => Setting[]): ConfigEdit {
  const file = filesInForce(config).at(-1) ?? config.files[0];
  const [path, original, copy] = ['', '.before-cke', '.new'].map((suffix) => shellWord(file.path + suffix));
  const directory = shellWord(file.path.replace(/\/[^/]*$/, ''));
  return {
    draft: [
      ...(lacksOnlyVersion(file) ? [`[ -e ${path} ] || { mkdir -p ${directory} && touch ${path}; }`] : []),
      `cp -p ${path} ${copy}`,
      ...(lacksOnlyVersion(file) ? [`{ echo 'version = 2' && sed '/^version = 2$/d' ${path}; } >${copy}`] : []),
      ...settingsIn(layoutOf(file, config)).flatMap((setting) => setCommands(file, setting)),
      `containerd --config ${copy} config dump >/dev/null`,
    ],
    activate: [`[ -e ${original} ] || cp -p ${path} ${original}`, `mv ${copy} ${path}`, restartContainerd],
  };
}

function setCommands({ path, headers }: ContainerdFile, { table, key, value }: Setting): string[] {
  const copy = shellWord(`${path}.new`);
  const found = headers.find((header) => header.replaceAll(/[\s"']/g, '') === `[${table.join('.')}]`);
  const header = found ?? `[${table.map((name) => (/^[\w-]+$/.test(name) ? name : JSON.stringify(name))).join('.')}]`;
  const line = `${key} = ${JSON.stringify(value)}`;
  const start = String.raw`^\s*${header.replaceAll(/[[\\.*^$/]/g, String.raw`\$&`)}`;
  if (found === undefined)
    return [
      String.raw`grep -q ${shellWord(start)} ${copy} || printf '\n%s\n  %s\n' ${shellWord(header)} ${shellWord(line)} >>${copy}`,
    ];
  const removeOld = String.raw`/${start}/,/^\s*\[/{/^\s*${key}\s*=/d}`;
  return [`sed -i -e ${shellWord(removeOld)} -e ${shellWord(`/${start}/a\\  ${line}`)} ${copy}`];
}
