import { createHash } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  linkSync,
  copyFileSync,
  mkdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { run, spawnOutputStream } from '../command.ts';
import { withLock } from '../lock.ts';
import { removeCgroup } from '../node/cgroups.ts';
import { nodeFiles } from '../node/files.ts';
import { bootMachine, removeMachineCgroups, killMachine, runInside, waitForServices } from '../node/machine.ts';
import { runtimeForNodes } from '../node/runtime.ts';
import type { Progress } from '../progress.ts';
import type { Roots } from '../roots.ts';
import { registryStorageOf } from '../servers/registry.ts';
import { cacheDirectory, makeDirectories, pathsOf, writeAtomically } from '../state.ts';
import { resolveTools } from '../toolchain.ts';
import type { Toolchain } from '../toolchain.ts';
import type { ToolName } from '../versions.ts';
import { dockerfile, rootArchiveName } from './dockerfile.ts';
import { busyboxImage, debianImage, imageRecipes, moreImages, toolsOf, pauseImage } from './images.ts';
import { iptablesWrapper, wrapperScript } from './iptables-wrapper.ts';
import type { ImageRecipe } from './published-images.ts';
import { addToRegistryStorage } from './registry-storage.ts';

const recipeVersion = 5;

/** Which images a lab's nodes hold: only the default images (`present`), or the default images plus a set from `moreImages`. */
export type ImageChoice = 'present' | keyof typeof moreImages;

/**
 * Returns the path of the image store, building it if needed. A store is a /var/lib directory in which Docker and containerd already hold
 * every image except the pause image. Each node gets a copy that shares the layers' files. The registry's storage, with all images, is built
 * next to it. Stores with additional images are built on a copy of the default store.
 */
export async function ensureImageStore(
  roots: Roots,
  progress: Progress,
  choice: ImageChoice = 'present',
): Promise<string> {
  const defaultStore = await ensureStore({ roots, progress, recipes: imageRecipes });
  if (choice === 'present') return defaultStore;
  return ensureStore({ roots, progress, recipes: moreImages[choice], from: defaultStore });
}

interface StoreOptions {
  readonly roots: Roots;
  readonly progress: Progress;
  readonly recipes: readonly ImageRecipe[];
  /** An existing store to start from; the new store inherits its images. */
  readonly from?: string;
}

async function ensureStore({ roots, progress, recipes, from }: StoreOptions): Promise<string> {
  const toolchain = await resolveTools(toolsOf(recipes), progress);
  const key = storeCacheKey({ roots, toolchain, recipes });
  const store = join(cacheDirectory(), 'images', from === undefined ? key : `${basename(from)}-${key}`);
  if (existsSync(store)) return store;
  await withLock(join(cacheDirectory(), 'images.lock'), progress, async () => {
    if (existsSync(store)) return;
    const phaseName = from === undefined ? 'making the images' : 'making more images';
    await progress.phase(phaseName, (detail) =>
      build({ store, roots, toolchain, recipes, detail, ...(from !== undefined && { from }) }),
    );
  });
  return store;
}

type KeyOptions = Pick<BuildOptions, 'roots' | 'toolchain' | 'recipes'>;

function storeCacheKey({ roots, toolchain, recipes }: KeyOptions): string {
  const programs = toolsOf(recipes).map((name) => {
    const { size, mtimeMs } = statSync(toolchain(name));
    return [name, size, mtimeMs];
  });
  return createHash('sha256')
    .update(
      JSON.stringify({ recipeVersion, roots: roots.key, imageRecipes: recipes, programs, runtime: runtimeForNodes() }),
    )
    .digest('hex')
    .slice(0, 12);
}

interface BuildOptions {
  readonly store: string;
  /** The root file systems on which images and nodes are based. */
  readonly roots: Roots;
  readonly toolchain: Toolchain<ToolName>;
  readonly recipes: readonly ImageRecipe[];
  readonly from?: string;
  /** Reports what is being built, for the progress line. */
  readonly detail: (text: string) => void;
}

/** Boots a machine without a network, builds the images with its Docker, and keeps its disk as the store. */
async function build({ store, roots, toolchain, recipes, from, detail }: BuildOptions): Promise<void> {
  const workDirectory = `${store}.partial`;
  rmSync(workDirectory, { recursive: true, force: true });
  const paths = pathsOf(workDirectory);
  makeDirectories(paths);
  const directory = paths.node('builder');
  if (from !== undefined) await copyStore(from, join(directory, 'disk'));
  const builder = { name: 'builder', address: '192.0.2.2', link: '' };
  const lab = { gateway: '192.0.2.1', prefixLength: 24, nodes: [builder] };
  const machineId = createHash('md5').update(store).digest('hex');
  for (const file of nodeFiles({
    lab,
    node: builder,
    machineId,
    authorizedKey: '',
    caCertificate: '',
    runtime: runtimeForNodes(),
  })) {
    writeAtomically(join(directory, 'files', file.path), file.text, file.mode);
  }
  const registryStorage = join(workDirectory, 'registry');
  if (from !== undefined) await run('cp', ['-al', registryStorageOf(from), registryStorage]);
  const parentCgroup = `cke-lab-builder-${basename(store)}`;
  const machine = {
    directory,
    lower: roots.node,
    cgroup: `${parentCgroup}/builder`,
    record: paths.record('builder'),
    log: paths.log('builder'),
    life: 'its starter’s' as const,
  };
  try {
    const pid = await bootMachine(machine);
    await runInside(pid, ['ip', 'link', 'add', 'eth0', 'type', 'bridge']);
    await waitForServices(machine, undefined);
    if (from === undefined) await importBaseImages({ pid, roots, detail, workDirectory });
    await makeImages({ pid, roots, toolchain, recipes, detail, workDirectory });
    detail('the registry’s storage');
    const names = [...(from === undefined ? [debianImage, busyboxImage] : []), ...recipes.map(({ name }) => name)];
    await runInside(pid, ['bash', '-ec', saveScript, 'save', ...names]);
    addToRegistryStorage(join(directory, 'disk/saved'), registryStorage);
    if (names.includes(pauseImage)) await runInside(pid, ['docker', 'rmi', pauseImage]);
    await runInside(pid, ['sh', '-c', 'touch /run/lab/stopped/dockerd /run/lab/stopped/containerd']);
    await runInside(pid, [
      'sh',
      '-c',
      'kill $(cat /run/lab/dockerd.pid); while [ -e /run/docker.pid ]; do sleep 0.1; done',
    ]);
    await runInside(pid, [
      'sh',
      '-c',
      'p=$(cat /run/lab/containerd.pid); kill $p; while [ -e /proc/$p ]; do sleep 0.1; done; sync',
    ]);
  } finally {
    await killMachine(machine);
    await removeMachineCgroups(machine);
    await removeCgroup(parentCgroup);
  }
  mkdirSync(join(store, '..'), { recursive: true });
  // Each node's Docker creates its own networks.
  for (const path of ['saved', 'docker/network'])
    rmSync(join(directory, 'disk', path), { recursive: true, force: true });
  rmSync(registryStorageOf(store), { recursive: true, force: true });
  renameSync(registryStorage, registryStorageOf(store));
  renameSync(join(directory, 'disk'), store);
  rmSync(workDirectory, { recursive: true, force: true });
}

const saveScript = 'set -o pipefail; mkdir /var/lib/saved; docker save "$@" | tar -x -C /var/lib/saved';

type BuildStepOptions<Needed extends keyof BuildOptions> = Pick<BuildOptions, Needed> & {
  readonly pid: number;
  /** The build's temporary directory. */
  readonly workDirectory: string;
};

/** Imports the plain Debian and BusyBox images, which are also the base of other images. */
async function importBaseImages({
  pid,
  roots,
  detail,
  workDirectory,
}: BuildStepOptions<'roots' | 'detail'>): Promise<void> {
  detail(debianImage);
  await runInside(pid, ['docker', 'import', '-', debianImage], spawnOutputStream('tar', ['-C', roots.base, '-c', '.']));
  await makeBusybox(pid, roots, join(workDirectory, 'busybox'));
}

async function makeImages(options: BuildStepOptions<'roots' | 'toolchain' | 'recipes' | 'detail'>): Promise<void> {
  const { pid, roots, toolchain, recipes, detail, workDirectory } = options;
  for (const recipe of recipes) {
    detail(recipe.name);
    await makeImage({ pid, recipe, roots, toolchain, context: join(workDirectory, 'context') });
  }
  const podImages = recipes.flatMap(({ name, forPods }) => (forPods === 'yes' && name !== pauseImage ? [name] : []));
  if (podImages.length === 0) return;
  const quoted = [busyboxImage, ...podImages].map((name) => `'${name}'`).join(' ');
  detail('images for pods');
  await runInside(pid, [
    'sh',
    '-ec',
    `docker save -o /tmp/pods.tar ${quoted}; ctr -n k8s.io images import /tmp/pods.tar; rm /tmp/pods.tar`,
  ]);
}

async function makeBusybox(pid: number, roots: Roots, directory: string): Promise<void> {
  for (const name of ['bin', 'tmp', 'etc']) mkdirSync(join(directory, name), { recursive: true });
  copyFileSync(join(roots.base, 'bin/busybox'), join(directory, 'bin/busybox'));
  chmodSync(join(directory, 'tmp'), 0o1777);
  // Without nsswitch.conf, the static C library tries to load NSS plug-ins that are missing, and wget and nslookup crash.
  writeFileSync(
    join(directory, 'etc/nsswitch.conf'),
    'hosts: files dns\nservices: files\npasswd: files\ngroup: files\n',
  );
  await run('chroot', [directory, '/bin/busybox', '--install', '-s', '/bin']);
  const changeFlags = ['--change', 'CMD ["/bin/sh"]', '--change', 'ENV PATH=/bin'];
  await runInside(
    pid,
    ['docker', 'import', ...changeFlags, '-', busyboxImage],
    spawnOutputStream('tar', ['-C', directory, '-c', '.']),
  );
}

async function makeImage(options: {
  pid: number;
  recipe: ImageRecipe;
  roots: Roots;
  toolchain: Toolchain<ToolName>;
  context: string;
}): Promise<void> {
  const { pid, recipe, roots, toolchain, context } = options;
  const { facts, programs, packaged = {}, arrange } = recipe;
  rmSync(context, { recursive: true, force: true });
  const root = join(context, 'root');
  mkdirSync(root, { recursive: true });
  if (facts.root === 'distroless' || facts.root === 'iptables') createTmpAndPasswd(root);
  if (facts.iptables === 'wrapper') writeAtomically(join(root, iptablesWrapper), wrapperScript, 0o755);
  for (const [path, tool] of Object.entries(programs)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    linkOrCopy(toolchain(tool), join(root, path));
  }
  for (const [path, source] of Object.entries(packaged)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    await run('cp', ['-a', join(roots.node, source), join(root, path)]);
  }
  if (facts.capabilities !== undefined) await setCapabilities(join(root, facts.program), facts.capabilities);
  await run('tar', ['-C', root, '--xattrs', '-cf', join(context, rootArchiveName), '.']);
  rmSync(root, { recursive: true });
  writeAtomically(
    join(context, 'Dockerfile'),
    dockerfile({ facts, debian: debianImage, busybox: busyboxImage, ...(arrange && { arrange }) }),
  );
  const buildCommand = ['docker', 'build', '-q', '--network', 'none', '-t', recipe.name, '-'];
  await runInside(pid, buildCommand, spawnOutputStream('tar', ['-C', context, '-c', '.']));
}

/** Creates /tmp and /etc/passwd, which even distroless images have. */
function createTmpAndPasswd(root: string): void {
  mkdirSync(join(root, 'tmp'));
  chmodSync(join(root, 'tmp'), 0o1777);
  const accounts = [
    'root:x:0:0:root:/root',
    'nobody:x:65534:65534:nobody:/nonexistent',
    'nonroot:x:65532:65532::/home/nonroot',
  ];
  writeAtomically(join(root, 'etc/passwd'), accounts.map((account) => `${account}:/sbin/nologin\n`).join(''));
}

/** Replaces the file with a copy before setting its capabilities, because the file may be a hard link to a cached program. */
async function setCapabilities(file: string, capabilities: string): Promise<void> {
  copyFileSync(file, `${file}.copy`);
  renameSync(`${file}.copy`, file);
  await run('setcap', [capabilities, file]);
}

function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

/**
 * Copies the store to a node's disk. Files that Docker and containerd may write to are copied. The files of image layers, which
 * overlayfs never writes to, are hard-linked instead if the file system allows it.
 */
export async function copyStore(store: string, disk: string): Promise<void> {
  rmSync(disk, { recursive: true, force: true });
  mkdirSync(disk, { recursive: true });
  await run('/bin/sh', ['-ec', copyScript, store, disk]);
}

const copyScript = `
store=$0 disk=$1
share() {
  mkdir -p "$disk/$(dirname "$1")"
  cp -al "$store/$1" "$disk/$1" 2>/dev/null || { rm -rf "$disk/$1"; cp -a "$store/$1" "$disk/$1"; }
}
snapshots=containerd/io.containerd.snapshotter.v1.overlayfs/snapshots
blobs=containerd/io.containerd.content.v1.content/blobs
share docker/overlay2
share $snapshots
share $blobs
cd "$store"
tar -c --exclude=./docker/overlay2 --exclude=./$snapshots --exclude=./$blobs . | tar -x -C "$disk"`;
