import type { NodeRequirements } from './requirements.ts';
import type { NodeFacts, RuntimeFacts } from './facts.ts';
import { advice, commands, shellWord, type UnmetRequirement } from './unmet-requirement.ts';
import { containerdConfigOf, runtimeOf, unmetCgroupDriverRequirements } from './cgroup-driver.ts';
import { pauseImageOf, restartContainerd, setPauseImage } from './containerd-config.ts';
import { isOldRuntime } from './old-runtimes.ts';
import { upgradeContainerdAfterDryRun } from './packages.ts';

const containerdConfigPath = '/etc/containerd/config.toml';

/** The directory into which network add-ons and this program install CNI plug-ins. */
const cniDirectory = '/opt/cni/bin';

/** Unmet requirements for the container runtime, such as a missing CRI socket, or containerd running without its CRI plugin. */
export function unmetRuntimeRequirements(facts: NodeFacts, requirements: NodeRequirements): UnmetRequirement[] {
  const { criSocket } = requirements;
  const runtime = runtimeOf(criSocket);
  if (criSocket.startsWith('/run/') && !facts.sockets.includes(criSocket))
    return missingSocket(facts, criSocket, runtime);
  if (runtime !== 'containerd') return unmetSettingRequirements(facts, requirements);
  const outdated = unmetVersionRequirements(facts, requirements);
  return [
    ...outdated,
    ...unmetContainerdRequirements(facts, requirements),
    // An upgrade may replace the configuration file.
    ...(outdated.length > 0 ? [] : unmetSettingRequirements(facts, requirements)),
  ];
}

/** The cgroup driver and the pause image. Only Docker can tell whether the node is in service, and which containerd reads the settings. */
function unmetSettingRequirements(facts: NodeFacts, requirements: NodeRequirements): UnmetRequirement[] {
  if (facts.docker.state !== 'answers') return [];
  const { containerd: version } = facts.docker;
  const runtime = { ...facts.runtime, ...(version !== undefined && { version }) };
  return [
    ...unmetPauseImageRequirements({ ...facts, runtime }, requirements),
    ...unmetCgroupDriverRequirements({ ...facts, runtime }, requirements),
  ];
}

function unmetPauseImageRequirements(
  { runtime, crioPauseImage }: Pick<NodeFacts, 'crioPauseImage'> & { runtime: RuntimeFacts },
  { pauseImage, criSocket }: NodeRequirements,
): UnmetRequirement[] {
  if (pauseImage === undefined) return [];
  const { image, needsLogin } = pauseImage;
  const login = needsLogin
    ? ', which it pulls without the login of private_registries (see docs/operate/images.md)'
    : '';
  const what = (name: string, found = 'its default') => `${name}’s pause image is ${found}, want ${image}${login}`;
  if (runtimeOf(criSocket) === 'crio' && crioPauseImage !== image) {
    const text = shellWord(`pause_image = ${JSON.stringify(image)}`);
    const write = String.raw`printf '[crio.image]\n%s\n' ${text} >/etc/crio/crio.conf.d/99-pause.conf`;
    return [{ what: what('CRI-O', crioPauseImage), cure: advice(`${write} && systemctl reload crio`) }];
  }
  const config = runtimeOf(criSocket) === 'containerd' ? containerdConfigOf(runtime) : undefined;
  if (config === undefined || pauseImageOf(config) === image) return [];
  const { draft, activate } = setPauseImage(config, image);
  // An image that containerd can't pull would stop all new pods of the node. Whether it has the registry's login, only a person knows.
  const cure = needsLogin
    ? advice(`give containerd the login, then: ${[...draft, ...activate].join(' && ')}`)
    : commands(`docker pull --quiet ${shellWord(image)}`, ...draft, ...activate);
  return [{ what: what('containerd', pauseImageOf(config)), cure }];
}

/** Reports an outdated containerd. The upgrade restarts all containers, even etcd, so a node that is in use must be drained first. */
function unmetVersionRequirements(
  { docker, system, running }: NodeFacts,
  { oldRuntimeSupport }: NodeRequirements,
): UnmetRequirement[] {
  const version = docker.state === 'answers' ? docker.containerd : undefined;
  if (oldRuntimeSupport !== 'refused' || version === undefined || !isOldRuntime(`containerd://${version}`)) return [];
  const cure = upgradeContainerdAfterDryRun(system);
  const needsDrain = running.length > 0 && cure.by === 'commands';
  const what = `its containerd is ${version}, want 2 or newer`;
  return [{ what, cure: needsDrain ? { ...cure, by: 'commands on a drained node' } : cure }];
}

function missingSocket(
  { programs, docker }: NodeFacts,
  socket: string,
  runtime: string | undefined,
): UnmetRequirement[] {
  const what = `there is no CRI socket at ${socket}`;
  if (runtime !== undefined && programs.includes(runtime))
    return [{ what, cure: commands(`systemctl enable --now ${runtime}`) }];
  // Docker is missing too, which is reported separately. Installing Docker also installs containerd.
  if (runtime === 'containerd' && docker.state === 'silent' && !programs.includes('dockerd')) return [];
  return [{ what, cure: advice('install and start the runtime, or correct cri_endpoint of the kubelet in the YAML') }];
}

function unmetContainerdRequirements({ containerd }: NodeFacts, { cni }: NodeRequirements): UnmetRequirement[] {
  const lacks = [
    ...unmetPluginRequirements(containerd.disabledPlugins),
    ...unmetCniDirectoryRequirements(containerd, cni),
  ];
  if (lacks.length > 0 || containerd.configuration === 'in force') return lacks;
  return [
    {
      what: `${containerdConfigPath} was changed after containerd had started`,
      cure: commands(restartContainerd),
    },
  ];
}

/** Names of the CRI plugin: the short name, and the full names in containerd 1 and 2. */
const criPlugins = /^(cri|io\.containerd\.grpc\.v1\.cri|io\.containerd\.cri\.v1\.(images|runtime))$/;

function unmetPluginRequirements(disabledPluginsToml: string): UnmetRequirement[] {
  const names = [...disabledPluginsToml.matchAll(/["']([^"']+)["']/g)].map(([, name = '']) => name);
  const cri = names.filter((name) => criPlugins.test(name));
  if (cri.length === 0) return [];
  const edit = disabledPluginsToml === '["cri"]' ? sedForDefaultConfig : sedForPluginList(cri);
  return [
    {
      what: 'containerd runs without its CRI plugin',
      cure: commands(`sed ${edit} ${containerdConfigPath}`, restartContainerd),
    },
  ];
}

/** Docker's package containerd.io ships a config.toml that disables the CRI plugin. These arguments for sed enable the plugin. */
const sedForDefaultConfig = String.raw`-i.before-cke 's/^disabled_plugins = \["cri"]/disabled_plugins = []/'`;

function sedForPluginList(names: string[]): string {
  const alternatives = names.map((name) => name.replaceAll('.', String.raw`\.`)).join('|');
  // Matches the entry in a single-line list, or on its own line in a multi-line list; \x27 is the single quote.
  const entry = String.raw`["\x27](${alternatives})["\x27],?\s*`;
  // `ta` jumps back to the label `a` after each removal, because one line may list several of the names.
  return `-E -i.before-cke ':a; s/^(\\s*disabled_plugins\\s*=.*)${entry}/\\1/; ta; s/^\\s*${entry}$//'`;
}

/**
 * Debian's containerd looks for CNI plug-ins in a non-standard directory. This is acceptable only if that directory has all plug-ins that
 * the declared network needs. The fix replaces the directory with a symlink to /opt/cni/bin. Unlike an edit of config.toml, a symlink
 * works with every version of that file's format, and with packages that install plug-ins into Debian's directory.
 */
function unmetCniDirectoryRequirements(
  { cniDirectory: actualDirectory, cniPrograms }: NodeFacts['containerd'],
  cni: NodeRequirements['cni'],
): UnmetRequirement[] {
  if (actualDirectory === undefined || actualDirectory === cniDirectory) return [];
  if (cni?.programs.every((program) => cniPrograms.includes(program))) return [];
  const path = shellWord(actualDirectory);
  const moveCommands = [
    `mkdir -p ${cniDirectory}`,
    `cp --archive --no-clobber ${path}/. ${cniDirectory}`,
    `mv ${path} ${path}.before-cke`,
  ];
  return [
    {
      what: `containerd looks for CNI programs in ${actualDirectory}, want ${cniDirectory}`,
      cure: commands(...(cniPrograms.length > 0 ? moveCommands : []), `ln -s ${cniDirectory} ${path}`),
    },
  ];
}
