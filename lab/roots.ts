import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryRun, run } from './command.ts';
import { withLock } from './lock.ts';
import type { Progress } from './progress.ts';
import { debianKeyring } from './requirements.ts';
import { cacheDirectory, freshPartialPath } from './state.ts';
import type { MachineKind, System } from './systems.ts';

const rootRecipeVersion = 1;
const suite = 'bookworm';
/** The Debian mirror from which the root file systems are built. */
export const mirror = process.env.CKE_LAB_DEBIAN_MIRROR ?? 'http://deb.debian.org';

const sourcesOf = (system: System): string[] => [
  `deb ${mirror}/debian ${system} main`,
  `deb ${mirror}/debian ${system}-updates main`,
  `deb ${mirror}/debian-security ${system}-security main`,
];

/**
 * The kubelet, kube-proxy, HAProxy and Unbound images share one base root file system. It contains these packages: HAProxy, Unbound,
 * and the dependencies of all four programs.
 */
const basePackages = (
  'iptables nftables conntrack socat ethtool ipset ebtables iproute2 mount kmod ' +
  'haproxy unbound procps busybox-static openssl ca-certificates'
).split(' ');

/** Additional packages for a node: what an operator would install on a server before installing Kubernetes. */
const nodePackages = ['docker.io', 'containerd', 'runc', 'openssh-server', 'containernetworking-plugins', 'tini'];

/** All packages of a node on Debian releases after bookworm. They include docker-cli, because docker.io no longer depends on it. */
const postBookwormNodePackages = [...basePackages, ...nodePackages, 'docker-cli'];

/** Packages of an `as-installed` node: a plain server with Docker, plus tini for the lab. */
const asInstalledPackages =
  'openssh-server sudo systemd-resolved docker.io containerd runc ca-certificates iproute2 procps kmod nftables tini'.split(
    ' ',
  );

/** Root file systems in the cache, never modified after they are built. */
export interface Roots {
  /** Cache key of both roots; it changes with the recipe and the package lists. */
  readonly key: string;
  /** Path of the root file system on which images are based. */
  readonly base: string;
  /** Path of the root file system of a bookworm node with the setup `prepared` (ready for Kubernetes). */
  readonly node: string;
}

/** Returns the Debian root file systems for nodes and images. If they are not cached, mmdebstrap builds them in about 90 seconds. */
export async function ensureRootFileSystems(progress: Progress): Promise<Roots> {
  const key = createHash('sha256')
    .update(JSON.stringify({ recipe: rootRecipeVersion, suite, basePackages, nodePackages }))
    .digest('hex')
    .slice(0, 12);
  const directory = join(cacheDirectory(), 'roots');
  const roots = { key, base: join(directory, `base-${key}`), node: join(directory, `node-${key}`) };
  if (existsSync(roots.base) && existsSync(roots.node)) return roots;
  mkdirSync(directory, { recursive: true });
  await withLock(join(directory, 'build.lock'), progress, async () => {
    if (!existsSync(roots.base))
      await progress.phase('making the Debian root of the images', (d) => buildBaseRoot(roots, d));
    if (!existsSync(roots.node))
      await progress.phase('making the Debian root of the nodes', (d) => buildNodeRoot(roots, d));
  });
  return roots;
}

/** Returns the root file system for nodes of this kind. It is built when a lab first needs it. */
export async function ensureNodeRoot({ system, setup }: MachineKind, progress: Progress): Promise<string> {
  if (system === 'bookworm' && setup === 'prepared') return (await ensureRootFileSystems(progress)).node;
  const recipe = { system, packages: packagesOf({ system, setup }), finish: finalSetupCommands[setup] };
  const key = createHash('sha256').update(JSON.stringify(recipe)).digest('hex').slice(0, 12);
  const directory = join(cacheDirectory(), 'roots');
  const root = join(directory, `${system}-${setup}-${key}`);
  if (existsSync(root)) return root;
  mkdirSync(directory, { recursive: true });
  await withLock(join(directory, `${system}-${setup}.lock`), progress, async () => {
    if (existsSync(root)) return;
    await progress.phase(`making the Debian root of ${setup} nodes with ${system}`, async (detail) => {
      const partial = freshPartialPath(root);
      await debootstrap({ ...recipe, directory: partial, detail });
      await runInRoot(partial, recipe.finish, detail);
      renameSync(partial, root);
    });
  });
  return root;
}

/** What Debian's installer adds to the important packages of a server. */
const machinePackages = (
  'linux-image-amd64 initramfs-tools zstd systemd systemd-sysv udev dbus libpam-systemd openssh-server sudo apparmor ' +
  'systemd-timesyncd systemd-resolved ca-certificates e2fsprogs curl'
).split(' ');

/** Returns the root file system from which the disk of virtual machines is made. It is built when a lab first needs it. */
export async function ensureMachineRoot(progress: Progress): Promise<string> {
  const key = createHash('sha256').update(JSON.stringify(machinePackages)).digest('hex').slice(0, 12);
  const root = join(cacheDirectory(), 'roots', `trixie-machine-${key}`);
  await withLock(join(cacheDirectory(), 'roots', 'trixie-machine.lock'), progress, async () => {
    if (existsSync(root)) return;
    await progress.phase('making the Debian root of virtual machines', async (detail) => {
      const directory = freshPartialPath(root);
      // The default initramfs holds every disk driver, and takes long to unpack under emulation.
      const smallInitramfs =
        'cd "$1" && mkdir -p etc/initramfs-tools/conf.d && echo MODULES=list >etc/initramfs-tools/conf.d/lab';
      const variant = ['--variant=important', '--architectures=amd64', `--essential-hook=${smallInitramfs}`];
      await debootstrap({ system: 'trixie', packages: machinePackages, directory, detail, variant });
      renameSync(directory, root);
    });
  });
  return root;
}

function packagesOf({ system, setup }: MachineKind): readonly string[] {
  if (setup === 'prepared') return postBookwormNodePackages;
  return system === 'bookworm' ? asInstalledPackages : [...asInstalledPackages, 'docker-cli'];
}

const addUser = "useradd --create-home --shell /bin/bash --groups docker --password '*' cke";

/** Commands that run inside a new root file system as the last step of its build. */
const finalSetupCommands: Readonly<Record<MachineKind['setup'], readonly string[]>> = {
  prepared: [
    addUser,
    'rm -f /etc/ssh/ssh_host_* /etc/containerd/config.toml',
    'mkdir -p /opt/cni && cp -a /usr/lib/cni /opt/cni/bin',
    ': > /root/.bashrc && : > /root/.profile',
  ],
  'as-installed': [
    addUser,
    "echo 'cke ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/cke",
    // Packages that are installed later must not start their own services; the lab's systemctl starts them.
    "printf '#!/bin/sh\\nexit 101\\n' >/usr/sbin/policy-rc.d && chmod 755 /usr/sbin/policy-rc.d",
    'rm -f /etc/ssh/ssh_host_*',
  ],
};

async function buildBaseRoot({ base }: Roots, detail: (text: string) => void): Promise<void> {
  const partial = freshPartialPath(base);
  await debootstrap({ system: suite, packages: basePackages, directory: partial, detail });
  renameSync(partial, base);
}

interface DebootstrapOptions {
  readonly system: System;
  readonly packages: readonly string[];
  readonly directory: string;
  readonly detail: (text: string) => void;
  /** Flags of mmdebstrap that choose the kind of system. The default is the smallest one. */
  readonly variant?: readonly string[];
}

const smallestVariant = [
  '--variant=minbase',
  ...['doc', 'man', 'locale', 'info'].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
];

async function debootstrap({
  system,
  packages,
  directory,
  detail,
  variant = smallestVariant,
}: DebootstrapOptions): Promise<void> {
  const options = [
    ...variant,
    '--format=directory',
    '--mode=root',
    '--dpkgopt=force-unsafe-io',
    `--keyring=${debianKeyring}`,
    ...aptOptionsOf(system),
  ];
  await run('mmdebstrap', [...options, `--include=${packages.join(',')}`, system, directory, ...sourcesOf(system)], {
    onErrorLine: detail,
  });
}

/**
 * The Release files of an unreleased suite expire after a week, and a mirror may lag by more than that. So the expiry check is turned off
 * for forky. Signatures are still checked.
 */
function aptOptionsOf(system: System): string[] {
  return system === 'forky' ? ['--aptopt=Acquire::Check-Valid-Until "false"'] : [];
}

async function buildNodeRoot({ base, node }: Roots, detail: (text: string) => void): Promise<void> {
  const partial = freshPartialPath(node);
  await run('cp', ['-a', base, partial]);
  copyFileSync('/etc/resolv.conf', join(partial, 'etc/resolv.conf'));
  writeFileSync(join(partial, 'usr/sbin/policy-rc.d'), '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  // A separate network namespace for the chroot would be safer, but apt has to reach the mirror.
  const script = [
    'export DEBIAN_FRONTEND=noninteractive',
    'apt-get update -qq',
    `apt-get install -y -qq --no-install-recommends ${nodePackages.join(' ')}`,
    'apt-get clean',
    'rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* /var/cache/*',
    "useradd --create-home --shell /bin/bash --groups docker --password '*' cke",
    'mkdir -p /opt/cni && cp -a /usr/lib/cni /opt/cni/bin',
    ': > /root/.bashrc && : > /root/.profile',
  ];
  await runInRoot(partial, script, detail);
  await tryRun('rm', ['-f', join(partial, 'usr/sbin/policy-rc.d')]);
  renameSync(partial, node);
}

/**
 * Runs commands in a chroot, with TMPDIR unset. The caller's TMPDIR may not exist inside the chroot, and installing openssh-server fails
 * if TMPDIR names a missing directory.
 */
export async function runInRoot(
  root: string,
  commands: readonly string[],
  detail: (text: string) => void,
): Promise<void> {
  await run('chroot', [root, '/bin/sh', '-ec', ['unset TMPDIR', ...commands].join('\n')], { onErrorLine: detail });
}
