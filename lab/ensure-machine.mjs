// This script runs on a fresh machine with any version of Node.js, so it must not use dependencies or TypeScript.
import { spawnSync } from 'node:child_process';
import { existsSync, statfsSync } from 'node:fs';
import { homedir, totalmem } from 'node:os';
import { join } from 'node:path';
import { env, getuid, platform } from 'node:process';

const gibibyte = 2 ** 30;

const cache = env.CKE_LAB_CACHE ?? join(env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'cke-lab');
/** The first run builds Kubernetes, Temporal and Vault, so it needs Go, and more disk space than later runs. */
const isFirstRun = ![join(cache, 'bin'), ...(env.PATH ?? '').split(':')].some((directory) =>
  existsSync(join(directory, 'kube-apiserver')),
);

/** Go 1.21 and later download the Go version that a module requires, unless GOTOOLCHAIN forbids it. */
function canBuild() {
  const goEnv = (go) => spawnSync(go, ['env', 'GOVERSION', 'GOTOOLCHAIN'], { cwd: '/', encoding: 'utf8' }).stdout;
  const [version = '', toolchain = ''] = (goEnv('go') || goEnv('/usr/local/go/bin/go') || '').split('\n');
  const minor = Number(/^go1\.(\d+)/.exec(version)?.[1] ?? 0);
  return minor >= 26 || (minor >= 21 && toolchain.includes('auto'));
}

/** Requirements that the demo can't install itself, in the order in which a user would fix them. */
const needs = [
  {
    what: 'Linux: the nodes are Linux namespaces',
    isMet: () => platform === 'linux',
    fix: 'use a machine or virtual machine with Debian 12 or 13, or Ubuntu 24.04',
  },
  {
    what: 'root: only root can create namespaces that run Docker',
    isMet: () => getuid?.() === 0,
    fix: 'repeat the command with sudo, or as root',
  },
  {
    what: 'a machine where root can create namespaces, which is often forbidden inside a container',
    isMet: () => getuid?.() !== 0 || spawnSync('unshare', ['--mount', '--net', '--pid', '--fork', 'true']).status === 0,
    fix: 'use a real or virtual machine, or a privileged container',
  },
  {
    what: 'apt-get, which installs the other programs',
    isMet: () => existsSync('/usr/bin/apt-get'),
    fix: 'use Debian 12 or 13, or Ubuntu 24.04',
  },
  {
    what: '6 GiB of memory',
    isMet: () => totalmem() > 5 * gibibyte,
    fix: `add memory: this machine has ${(totalmem() / gibibyte).toFixed(1)} GiB`,
  },
  {
    what: 'Go 1.26, which builds Kubernetes, Temporal and Vault on the first run',
    isMet: () => !isFirstRun || canBuild(),
    fix: 'install it from https://go.dev/dl to /usr/local/go',
  },
  {
    what: '10 GiB of free disk space for the first run',
    isMet: () => !isFirstRun || freeSpace(homedir()) > 10 * gibibyte,
    fix: `free up disk space under ${homedir()}`,
  },
];

function freeSpace(directory) {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

const missing = needs.filter(({ isMet }) => !isMet());
for (const { what, fix } of missing) console.error(`the demo needs ${what}\n  fix  ${fix}`);
if (missing.length > 0) process.exitCode = 1;
