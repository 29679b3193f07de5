import type { OsRelease } from './facts.ts';
import { advice, commands, shellWord, type RequirementFix } from './unmet-requirement.ts';

type PackageManager = 'apt' | 'dnf' | 'unknown';

const familyIds: Record<Exclude<PackageManager, 'unknown'>, string[]> = {
  apt: ['debian', 'ubuntu'],
  dnf: ['rhel', 'centos', 'fedora'],
};

function packageManagerOf({ id, like }: OsRelease): PackageManager {
  const isFamily = (family: 'apt' | 'dnf') => [id, ...like].some((name) => familyIds[family].includes(name));
  return isFamily('apt') ? 'apt' : isFamily('dnf') ? 'dnf' : 'unknown';
}

/** Whether the system uses apt or dnf. On any other system, a person has to fix all unmet requirements. */
export function hasKnownPackageManager(system: OsRelease): boolean {
  return packageManagerOf(system) !== 'unknown';
}

/** Waits up to ten minutes for dpkg's lock, because a new server may still be installing its first automatic updates. */
const aptInstall = 'apt-get install --yes --option DPkg::Lock::Timeout=600';

/**
 * Installs Docker with its containerd. Debian and Ubuntu use the distribution's packages. RHEL has no Docker package, so RHEL and its
 * derivatives use Docker's own repository.
 */
export function installDocker(system: OsRelease): RequirementFix {
  switch (packageManagerOf(system)) {
    case 'apt':
      return commands('apt-get update', `${aptInstall} docker.io`);
    case 'dnf':
      return commands(...dnfDockerCommands(system), 'systemctl enable --now docker');
    case 'unknown':
      return advice('install Docker 20.10 or newer with containerd, then: systemctl enable --now docker');
  }
}

function dnfDockerCommands({ id }: OsRelease): string[] {
  if (id === 'amzn') return ['dnf install --assumeyes docker'];
  const url = `https://download.docker.com/linux/${id === 'rhel' || id === 'fedora' ? id : 'centos'}`;
  const lines = [
    '[docker-ce-stable]',
    'name=Docker',
    `baseurl=${url}/$releasever/$basearch/stable`,
    'gpgcheck=1',
    `gpgkey=${url}/gpg`,
  ];
  return [
    // Add the repository unless a mirror already provides docker-ce. All downloads are left to dnf, because dnf has the proxy settings.
    `dnf list docker-ce >/dev/null 2>&1 || printf '%s\\n' ${lines.map(shellWord).join(' ')} >/etc/yum.repos.d/docker-ce.repo`,
    `dnf install --assumeyes ${dockerPackages}`,
  ];
}

/**
 * Installs containerd 2 from Docker's packages, since Debian up to 13 and Ubuntu up to 24.04 only have containerd 1. Docker's containerd
 * conflicts with the distribution's Docker package, so docker-ce replaces that package. Images and containers are kept.
 */
export function upgradeContainerd(system: OsRelease): RequirementFix {
  const upgrade = containerdUpgradeOf(system);
  return upgrade === undefined
    ? advice('install containerd 2, or a release of the system that has it')
    : commands(...upgrade.sources, upgrade.install);
}

/** `upgradeContainerd` as this program runs it: with a dry run, since nobody watches what the package manager is about to do. */
export function upgradeContainerdAfterDryRun(system: OsRelease): RequirementFix {
  const upgrade = containerdUpgradeOf(system);
  if (upgrade === undefined) return upgradeContainerd(system);
  const harmless = [...upgrade.sources, ...upgrade.dryRun];
  return { by: 'commands', commands: [...harmless, upgrade.install], harmless: harmless.length };
}

function containerdUpgradeOf(system: OsRelease): { sources: string[]; dryRun: string[]; install: string } | undefined {
  switch (system.id === 'amzn' ? 'unknown' : packageManagerOf(system)) {
    case 'apt':
      return {
        sources: [`apt-get update && ${aptInstall} ca-certificates`, dockerRepositoryForApt(system), 'apt-get update'],
        dryRun: [
          `${aptOffersContainerd2} || { echo 'no repository offers version 2 of containerd.io'; false; }`,
          `${aptInstall} --download-only ${aptDockerPackages}`,
          aptFileConflictCheck,
        ],
        // Without --force-confold, dpkg would prompt about the modified /etc/containerd/config.toml.
        install: `${aptInstall} --option Dpkg::Options::=--force-confold ${aptDockerPackages}`,
      };
    case 'dnf': {
      const upgrade = 'dnf upgrade --refresh --assumeyes';
      return {
        sources: [],
        dryRun: [`${upgrade} --setopt=tsflags=test ${dockerPackages}`],
        install: `${upgrade} ${dockerPackages}`,
      };
    }
    case 'unknown':
      return undefined;
  }
}

const dockerPackages = 'docker-ce docker-ce-cli containerd.io';

/** docker-ce-cli recommends docker-buildx-plugin, which has the same file as Debian's docker-buildx, but does not replace that package. */
const aptDockerPackages = `--no-install-recommends ${dockerPackages}`;

const aptOffersContainerd2 = "apt-cache policy containerd.io | grep -q 'Candidate: [2-9]'";

/**
 * Fails, and prints the owners, if a package that stays has a file of the new packages. apt does not know the packages' files, and dpkg
 * would notice only after it has removed Docker. `apt-get download` fetches only what is not in apt's cache yet, which is the packages of
 * a `file:` repository. /etc is left out, because a removed package still lists its files there.
 */
const aptFileConflictCheck = [
  'cd /var/cache/apt/archives',
  `plan=$(apt-get install --simulate ${aptDockerPackages})`,
  `new=$(echo "$plan" | awk '/^Inst/ {print $2}')`,
  `changing=$(echo "$plan" | awk '/^(Inst|Remv)/ {printf "%s|", $2}')`,
  'echo $new | xargs -r apt-get download',
  [
    '! for name in $new; do for deb in "$name"_*.deb; do dpkg-deb --fsys-tarfile "$deb" | tar -t; done; done',
    String.raw`sed -n '/^..etc\//d; s/^\.\(.*[^/]\)$/\1/p'`,
    String.raw`xargs -r -d '\n' dpkg-query --search 2>/dev/null`,
    'grep -Ev "^(${changing}diversion|local diversion)[:, ]"',
    "sed 's/^/file conflict with the package /'",
    'grep .',
  ].join(' | '),
].join(' && ');

/**
 * The command that adds Docker's apt repository. The command does nothing if a repository already provides containerd 2, because apt
 * refuses a repository that is listed twice with different keys. The key is downloaded with apt-helper, which uses apt's proxy settings.
 */
function dockerRepositoryForApt({ id, like }: OsRelease): string {
  const url = `https://download.docker.com/linux/${[id, ...like].includes('ubuntu') ? 'ubuntu' : 'debian'}`;
  const key = '/usr/share/keyrings/docker.asc';
  const release = '$(. /etc/os-release && echo "${UBUNTU_CODENAME:-$VERSION_CODENAME}")';
  return (
    `${aptOffersContainerd2} || ` +
    `{ /usr/lib/apt/apt-helper download-file ${url}/gpg ${key} && echo "deb [signed-by=${key}] ${url} ${release} stable" >/etc/apt/sources.list.d/docker.list; }`
  );
}

/** The os-release ids of a system, from its display name such as `Debian GNU/Linux 13 (trixie)`; empty for an unknown system. */
export function systemFromDisplayName(name: string): OsRelease {
  const found = systemsByDisplayName.find(([pattern]) => pattern.test(name));
  return found?.[1] ?? { id: '', like: [] };
}

const systemsByDisplayName: [RegExp, OsRelease][] = [
  [/^Debian /, { id: 'debian', like: [] }],
  [/^Ubuntu /, { id: 'ubuntu', like: ['debian'] }],
  [/^Amazon Linux /, { id: 'amzn', like: ['fedora'] }],
  [/^Fedora /, { id: 'fedora', like: [] }],
  [/^(Red Hat Enterprise|CentOS|Rocky|AlmaLinux|Oracle) /, { id: 'rhel', like: ['fedora'] }],
];

/** Installs chrony, and waits up to two minutes until the clock is synchronised. */
export function installChrony(system: OsRelease): RequirementFix {
  const wait = 'chronyc waitsync 12 0.1';
  switch (packageManagerOf(system)) {
    case 'apt':
      return commands('apt-get update', `${aptInstall} chrony`, wait);
    case 'dnf':
      return commands('dnf install --assumeyes chrony', 'systemctl enable --now chronyd', wait);
    case 'unknown':
      return advice('set up NTP');
  }
}

/** Returns advice on how to make the machine boot with cgroup version 2. */
export function bootWithCgroup2(system: OsRelease): RequirementFix {
  const parameter = 'systemd.unified_cgroup_hierarchy=1';
  switch (packageManagerOf(system)) {
    case 'apt':
      return advice(
        `echo 'GRUB_CMDLINE_LINUX="$GRUB_CMDLINE_LINUX ${parameter}"' >/etc/default/grub.d/cgroup2.cfg && update-grub && reboot`,
      );
    case 'dnf':
      return advice(`grubby --update-kernel=ALL --args=${parameter} && reboot`);
    case 'unknown':
      return advice(`boot the node with the kernel parameter ${parameter}`);
  }
}
