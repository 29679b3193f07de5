import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { run, spawnOutputStream } from '../command.ts';
import { LabError } from '../errors.ts';
import type { LabNode } from '../node/controls.ts';
import { runInside } from '../node/machine.ts';
import type { Progress } from '../progress.ts';
import { repository } from '../state.ts';
import { findGo, resolveTools } from '../toolchain.ts';
import type { ToolName } from '../versions.ts';

/** An image recipe: a folder with a Dockerfile next to this file, plus the files to add to the build context. */
interface ManagerImage {
  readonly folder: string;
  readonly tools?: readonly ToolName[];
  /** Files to copy from Go modules. Key: name in the build context. Value: the module and the path inside it. */
  readonly sources?: Readonly<Record<string, readonly [module: string, path: string]>>;
  /** Shell commands that run on the node to create the base image. */
  readonly baseImageScript?: string;
}

/** Installs PostgreSQL with the node's apt, and imports the node's system directories as an image. */
const importPostgresqlImageScript = `
apt-get update -qq
apt-get install -y -qq --no-install-recommends postgresql >/dev/null
tar --one-file-system -C / -c bin sbin lib lib64 usr etc | docker import - cke.lab/postgresql`;

/** Imports the node's own Debian system as an image in which apt can install packages. */
const importDebianImageScript = 'tar -C / -c bin sbin lib lib64 usr etc var/lib/dpkg | docker import - cke.lab/system';

/**
 * Recipes that imitate the published images needed by the manager's one-machine and three-machine deployments. Images that cluster nodes
 * already have are left out.
 */
export const managerImages: Readonly<Record<string, ManagerImage>> = {
  'temporalio/server:1.32.2': { folder: 'temporal-server', tools: ['temporal-server'] },
  'temporalio/admin-tools:1.32.2': {
    folder: 'temporal-admin-tools',
    tools: ['temporal', 'temporal-sql-tool'],
    sources: { schema: ['go.temporal.io/server', 'schema'] },
  },
  'temporalio/ui:2.58.1': {
    folder: 'temporal-ui',
    tools: ['temporal-ui-server'],
    sources: { 'docker.yaml': ['github.com/temporalio/ui-server/v2', 'config/docker.yaml'] },
  },
  'hashicorp/vault:1.21.4': { folder: 'vault', tools: ['vault'] },
  'postgres:16.16-bookworm': { folder: 'postgres', baseImageScript: importPostgresqlImageScript },
  'debian:trixie-slim': { folder: 'debian', baseImageScript: importDebianImageScript },
  'node:24-trixie-slim': { folder: 'node' },
};

/**
 * Builds the manager's images on a lab node with a stock Docker installation (setup `as-installed`). An image is built only if the node
 * lacks it and one of `files` (paths in the repository) mentions it. Returns the names of all mentioned images. Throws LabError.
 */
export async function makeManagerImages(
  node: LabNode,
  progress: Progress,
  files: readonly string[] = ['docker-compose.yml', 'Dockerfile'],
): Promise<string[]> {
  const pid = node.pid();
  if (pid === undefined)
    throw new LabError({
      what: `${node.name} is off`,
      why: 'its Docker is needed to build the images',
      fix: 'power it on',
    });
  const fileContents = files.map((file) => readFileSync(join(repository, file), 'utf8')).join('');
  const mentionedImages = Object.entries(managerImages).filter(([name]) => fileContents.includes(name));
  const tools = await resolveTools(
    mentionedImages.flatMap(([, image]) => image.tools ?? []),
    progress,
  );
  await progress.phase('making the images of the manager', async (detail) => {
    for (const [name, { folder, tools: needed = [], sources = {}, baseImageScript }] of mentionedImages) {
      if ((await node.tryExec(['docker', 'image', 'inspect', name])).code === 0) continue;
      detail(name);
      if (baseImageScript !== undefined) await node.exec(['sh', '-ec', baseImageScript]);
      const context = mkdtempSync(join(tmpdir(), 'cke-image-'));
      try {
        cpSync(join(import.meta.dirname, folder), context, { recursive: true });
        for (const tool of needed) cpSync(tools(tool), join(context, tool));
        for (const [contextName, [module, path]] of Object.entries(sources))
          cpSync(join(await moduleDirectory(module), path), join(context, contextName), { recursive: true });
        if (folder === 'node') await addNodeJsToContext(context);
        const buildCommand = ['docker', 'build', '--quiet', '--network', 'none', '--tag', name, '-'];
        await runInside(pid, buildCommand, spawnOutputStream('tar', ['-C', context, '-c', '.']));
      } finally {
        rmSync(context, { recursive: true, force: true });
      }
    }
  });
  return mentionedImages.map(([name]) => name);
}

async function moduleDirectory(module: string): Promise<string> {
  const go = findGo(`files of ${module} cannot be downloaded`);
  const options = { cwd: join(repository, 'lab', 'toolchain', 'temporal-server') };
  await run(go, ['mod', 'download', module], options);
  return (await run(go, ['list', '-m', '-f', '{{.Dir}}', module], options)).trim();
}

/** Adds the running Node.js binary, and the packages that the Dockerfile installs, to the build context. */
async function addNodeJsToContext(context: string): Promise<void> {
  cpSync(execPath, join(context, 'node'));
  const packages = join(context, 'packages');
  mkdirSync(packages);
  for (const file of ['package.json', 'package-lock.json']) cpSync(join(repository, file), join(packages, file));
  await run('npm', ['ci', '--omit=dev', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: packages });
  cpSync(join(packages, 'node_modules'), join(context, 'node_modules'), { recursive: true, verbatimSymlinks: true });
  rmSync(packages, { recursive: true });
}
