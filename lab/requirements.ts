import { existsSync, mkdirSync } from 'node:fs';
import { getuid, platform } from 'node:process';
import { tryRun, run } from './command.ts';
import { LabError } from './errors.ts';
import type { Progress } from './progress.ts';

/** The keys of Debian's archives, which other distributions don't trust by default. */
export const debianKeyring = '/usr/share/keyrings/debian-archive-keyring.gpg';

/** Programs and files that the host needs, each with its Debian package. Everything else is in the nodes' own root file system. */
const packageByRequirement: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  unshare: 'util-linux',
  nsenter: 'util-linux',
  openssl: 'openssl',
  'ssh-keygen': 'openssh-client',
  mmdebstrap: 'mmdebstrap',
  tar: 'tar',
  setcap: 'libcap2-bin',
  [debianKeyring]: 'debian-archive-keyring',
};

/** Throws LabError unless this is Linux and we are root. */
export function requireRootUser(): void {
  if (platform !== 'linux') {
    throw new LabError({
      what: `the lab does not run on ${platform}`,
      why: 'its nodes are Linux namespaces',
      fix: 'run it on a Debian 12 machine or virtual machine',
    });
  }
  if (getuid?.() !== 0) {
    throw new LabError({
      what: 'the lab needs root',
      why: 'only root may make network, mount and PID namespaces that run Docker',
      fix: 'run the same command with sudo, or as root',
    });
  }
}

/** Installs the missing packages that the host needs to run a lab. If that fails, throws a LabError that names the packages. */
export async function ensureProgramsInstalled(progress: Progress, requirements = packageByRequirement): Promise<void> {
  const isInstalled = (name: string) => (name.startsWith('/') ? existsSync(name) : findProgram(name) !== undefined);
  const missing = [...new Set(Object.entries(requirements).flatMap(([name, pkg]) => (isInstalled(name) ? [] : [pkg])))];
  if (missing.length > 0)
    await progress.phase(`installing Debian packages ${missing.join(' ')}`, () => install(missing));
}

/** Returns the absolute path of a program that is on PATH, in /usr/sbin or in /sbin. Returns undefined if there is none. */
export function findProgram(name: string): string | undefined {
  return [...(process.env.PATH ?? '').split(':'), '/usr/sbin', '/sbin']
    .map((directory) => `${directory}/${name}`)
    .find((path) => existsSync(path));
}

async function install(packages: readonly string[]): Promise<void> {
  if (findProgram('apt-get') === undefined) {
    throw new LabError({
      what: `${packages.join(', ')} missing`,
      why: 'this machine has no apt-get to install them with',
      fix: `install them with your distribution's tools and try again`,
    });
  }
  await runApt(['install', '-y', '--no-install-recommends'], packages);
}

/** Unpacks Debian packages into a directory. The packages are not installed, because installing some of them starts services. */
export async function unpackPackages(directory: string, packages: readonly string[]): Promise<void> {
  mkdirSync(directory, { recursive: true });
  await runApt(['download'], packages, directory);
  await run('sh', ['-ec', 'for package in *.deb; do dpkg -x "$package" .; done'], { cwd: directory });
}

/** Runs apt-get. If it fails, updates the package lists and runs it once more. */
async function runApt(
  [verb, ...flags]: readonly [string, ...string[]],
  packages: readonly string[],
  cwd = '/',
): Promise<void> {
  const options = { cwd, env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } };
  const argv = [verb, '-qq', ...flags, ...packages];
  if ((await tryRun('apt-get', argv, options)).code === 0) return;
  await tryRun('apt-get', ['update', '-qq'], options);
  try {
    await run('apt-get', argv, options);
  } catch (error) {
    throw new LabError({
      what: `apt-get could not ${verb} the Debian packages ${packages.join(', ')}`,
      why: error instanceof LabError ? error.why : String(error),
      fix: `make this work by hand: apt-get ${verb} ${packages.join(' ')}`,
    });
  }
}
