import type { NodeRequirements, KernelSetting } from './requirements.ts';
import type { NodeFacts } from './facts.ts';
import { advice, commands, shellWord, type RequirementFix, type UnmetRequirement } from './unmet-requirement.ts';
import { bootWithCgroup2 } from './packages.ts';

/** Unmet requirements for swap, kernel modules, kernel settings, mounts and cgroups. Each fix also survives a reboot. */
export function unmetKernelRequirements(facts: NodeFacts, requirements: NodeRequirements): UnmetRequirement[] {
  return [
    ...unmetSwapRequirements(facts, requirements),
    ...(facts.filesystems.includes('overlay')
      ? []
      : [{ what: 'the kernel has no overlay file system', cure: commands(...loadModuleCommands('overlay')) }]),
    ...unmetCgroupRequirements(facts, requirements),
    ...requirements.settings.flatMap((setting) => unmetSettingRequirements(setting, facts.settings[setting.name])),
    ...unmetMountRequirements(facts, requirements),
  ];
}

function unmetSwapRequirements({ swaps }: NodeFacts, { swap }: NodeRequirements): UnmetRequirement[] {
  if (swap === 'tolerated' || swaps.length === 0) return [];
  return [
    {
      what: `swap is on (${swaps.join(', ')}), and failSwapOn is not false in the kubelet’s config`,
      cure: commands('swapoff --all', 'systemctl mask swap.target'),
    },
  ];
}

function unmetCgroupRequirements(
  { cgroupVersion, system }: NodeFacts,
  { cgroup }: NodeRequirements,
): UnmetRequirement[] {
  if (cgroup === 'any version' || cgroupVersion === 2) return [];
  return [
    {
      what: 'it has cgroup version 1, and failCgroupV1 is not false in the kubelet’s config',
      cure: bootWithCgroup2(system),
    },
  ];
}

function unmetSettingRequirements(
  { name, wanted, module }: KernelSetting,
  value: string | undefined,
): UnmetRequirement[] {
  if (value === undefined) return [{ what: `the kernel has no ${name}`, cure: fixForMissingSetting(module) }];
  if (wanted === undefined || value === wanted) return [];
  const assignment = `${name.replaceAll('/', '.')}=${wanted}`;
  const file = `/etc/sysctl.d/99-cke-${name.split('/').at(-1)}.conf`;
  return [
    {
      what: `${name} is ${value}, want ${wanted}`,
      cure: commands(`sysctl -w ${assignment}`, `echo ${assignment} >${file}`),
    },
  ];
}

function fixForMissingSetting(module: string | undefined): RequirementFix {
  return module === undefined ? advice('boot a kernel that has it') : commands(...loadModuleCommands(module));
}

function loadModuleCommands(module: string): string[] {
  return [`modprobe ${module}`, `echo ${module} >/etc/modules-load.d/cke-${module}.conf`];
}

/**
 * Docker refuses to start the kubelet's container unless the mounts that hold `sharedPaths` have shared propagation. systemd makes all
 * mounts shared; other init systems don't.
 */
function unmetMountRequirements({ mounts }: NodeFacts, { sharedPaths }: NodeRequirements): UnmetRequirement[] {
  const containingMounts = sharedPaths.flatMap((path) => mountOf(path, mounts) ?? []);
  return [...new Set(containingMounts)]
    .filter(({ propagation }) => propagation === 'private')
    .map(({ path }) => {
      const shareCommand = `mount --make-rshared ${shellWord(path)}`;
      const directory = '/etc/systemd/system/docker.service.d';
      const name = path.replaceAll(/[^A-Za-z0-9]+/g, '-').replace(/^-$/, '-root');
      return {
        what: `the mount ${path} has private propagation, but the kubelet needs shared propagation`,
        cure: commands(
          shareCommand,
          `mkdir -p ${directory}`,
          String.raw`printf '[Service]\nExecStartPre=/bin/%s\n' ${shellWord(shareCommand)} >${directory}/cke-share${name}.conf`,
          'systemctl daemon-reload',
        ),
      };
    });
}

/** The mount that contains a path. */
function mountOf(path: string, mounts: NodeFacts['mounts']): NodeFacts['mounts'][number] | undefined {
  const containing = mounts.filter((mount) => mount.path === '/' || `${path}/`.startsWith(`${mount.path}/`));
  // When two mounts have the same path, the later one hides the earlier one.
  return containing.toSorted((one, other) => one.path.length - other.path.length).at(-1);
}
