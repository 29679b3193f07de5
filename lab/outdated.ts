import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import Table from 'cli-table3';
import { maxSatisfying } from 'semver';
import { tryRun } from './command.ts';
import { explain } from './errors.ts';
import { imageRecipes } from './images/images.ts';
import { repository } from './state.ts';
import { modules, currentVersions } from './versions.ts';

interface Pin {
  /** The name of the pinned module or image, as written in the file that pins it. */
  readonly name: string;
  readonly version: string;
  /** The Go module whose releases tell which versions exist; undefined if no such module is published. */
  readonly module: string | undefined;
}

const moduleOfImage: Readonly<Record<string, string>> = {
  'temporalio/server': 'go.temporal.io/server',
  'temporalio/admin-tools': 'go.temporal.io/server',
  'temporalio/ui': 'github.com/temporalio/ui-server/v2',
  'quay.io/coreos/etcd': 'go.etcd.io/etcd/server/v3',
  'registry.k8s.io/coredns/coredns': 'github.com/coredns/coredns',
};

/** Modules of lab/versions.ts, without those whose sources are in this repository. */
function modulePins(): Pin[] {
  return Object.entries(modules).flatMap(([name, { version }]) => {
    const requireLine = readFileSync(join(repository, 'lab/toolchain', name, 'go.mod'), 'utf8')
      .split('\n')
      .find((line) => line.endsWith(` v${version}`));
    return requireLine === undefined ? [] : [{ name, version, module: requireLine.trim().split(' ').at(-2) }];
  });
}

function imagePins(): Pin[] {
  const compose = readFileSync(join(repository, 'docker-compose.yml'), 'utf8');
  const composeImages = [...compose.matchAll(/image: (\S+)/gu)].map(([, image = '']) => image);
  const images = new Set([...composeImages, ...imagesOfNodes()]);
  return [...images]
    .filter((image) => !image.startsWith('cke-temporal:'))
    .map((image) => {
      const [name = '', version = ''] = image.split(/:v?/u);
      return { name, version, module: moduleOfImage[name] };
    });
}

/** The images that a new cluster runs, except the Kubernetes images: Kubernetes is already listed as a Go module. */
function imagesOfNodes(): string[] {
  return imageRecipes
    .map(({ name }) => name)
    .filter((name) => !name.endsWith(`:v${currentVersions.kubernetes}`) && !name.startsWith('cke.lab/'));
}

/** The released versions of a Go module; none when the module proxy doesn't list them. */
async function releases(module: string): Promise<string[]> {
  const { stdout } = await tryRun('go', ['list', '-m', '-versions', module]);
  return stdout.trim().split(' ').slice(1);
}

async function tableRowOf({ name, version, module }: Pin): Promise<string[]> {
  const released = module === undefined ? [] : await releases(module);
  const newest = (range: string) => maxSatisfying(released, range)?.slice(1) ?? '?';
  const patch = newest(`~${version}`);
  // A pin whose name ends with its version is old on purpose, because upgrade tests start from it. Only newer patches are shown for it.
  return [name, version, patch, name.endsWith(version) ? patch : newest('*')];
}

try {
  const rows = await Promise.all([...modulePins(), ...imagePins()].map(tableRowOf));
  const table = new Table({ head: ['pinned', 'version', 'newest patch', 'newest'], style: { head: [], border: [] } });
  table.push(...rows.filter(([, version, , newest]) => version !== newest));
  console.log(
    `Pins in lab/versions.ts, in docker-compose.yml and for new clusters ("?": no Go module to look up)\n${table.toString()}`,
  );
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
