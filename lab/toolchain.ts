import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { withLock } from './lock.ts';
import { tryRun, run } from './command.ts';
import { LabError } from './errors.ts';
import { findProgram } from './requirements.ts';
import type { Progress } from './progress.ts';
import { cacheDirectory, freshPartialPath, repository, writeAtomically } from './state.ts';
import { showsPinnedVersion, modules, tools } from './versions.ts';
import type { ModuleName, ToolName } from './versions.ts';

/** Returns the absolute path of one of the requested programs. */
export type Toolchain<T extends ToolName> = (name: T) => string;

/**
 * Looks for the pinned version of each program on PATH, then in the cache. Builds missing programs from their Go modules into the cache.
 * Throws LabError when Go is missing or a build fails.
 */
export async function resolveTools<T extends ToolName>(names: readonly T[], progress: Progress): Promise<Toolchain<T>> {
  const found = await findTools(names);
  const missing = [...new Set(names)].filter((name) => !found.has(name));
  if (missing.length === 0) return (name) => found.get(name) ?? throwVersionMismatch(name);
  await withLock(join(cacheDirectory(), 'build.lock'), progress, async () => {
    const builtMeanwhile = await findTools(missing);
    const stillMissing = missing.filter((name) => !builtMeanwhile.has(name));
    if (stillMissing.length > 0) await build(stillMissing, progress);
  });
  const all = await findTools(names);
  return (name) => all.get(name) ?? throwVersionMismatch(name);
}

async function findTools(names: readonly ToolName[]): Promise<ReadonlyMap<ToolName, string>> {
  const found = await Promise.all(names.map(async (name) => [name, await findTool(name)] as const));
  return new Map(found.flatMap(([name, path]) => (path === undefined ? [] : [[name, path] as const])));
}

function throwVersionMismatch(name: ToolName): never {
  throw new LabError({
    what: `${name} is not available at version ${modules[tools[name].module].version}`,
    why: `lab/toolchain/${tools[name].module}/go.mod pins another version`,
    fix: 'make lab/versions.ts and that go.mod agree',
  });
}

async function findTool(name: ToolName): Promise<string | undefined> {
  const cached = join(cacheDirectory(), 'bin', name);
  for (const path of [findProgram(name), cached]) {
    if (path !== undefined && existsSync(path) && (await hasVersion(name, path))) return path;
  }
  return undefined;
}

/** Running a 100 MB program to get its version is slow, so the output is cached, keyed by the file's size and modification time. */
async function hasVersion(name: ToolName, path: string): Promise<boolean> {
  const { size, mtimeMs } = statSync(path);
  const cacheFile = join(cacheDirectory(), 'versions', `${path.replaceAll('/', '_')}.txt`);
  const key = `${size} ${mtimeMs} `;
  const cached = existsSync(cacheFile) ? readFileSync(cacheFile, 'utf8') : '';
  const versionOutput = cached.startsWith(key) ? cached.slice(key.length) : await askVersion(name, path);
  if (!cached.startsWith(key)) writeAtomically(cacheFile, key + versionOutput);
  return showsPinnedVersion(name, versionOutput);
}

async function askVersion(name: ToolName, path: string): Promise<string> {
  try {
    const { stdout, stderr } = await tryRun(path, tools[name].askVersion);
    return (stdout + stderr).slice(0, 400);
  } catch {
    return '';
  }
}

/** Returns the path of the `go` binary. If Go is not installed, throws LabError with `what` as the message. */
export function findGo(what: string): string {
  const go = findProgram('go') ?? (existsSync('/usr/local/go/bin/go') ? '/usr/local/go/bin/go' : undefined);
  if (go !== undefined) return go;
  throw new LabError({ what, why: 'Go is not installed', fix: 'install Go 1.26 (https://go.dev/dl) and try again' });
}

async function build(names: readonly ToolName[], progress: Progress): Promise<void> {
  const go = findGo(`cannot build ${names.join(', ')} (not found on PATH or in the cache)`);
  const batches = batchesOf(names);
  progress.log(`${names.length} programs are built from Go modules, once: ${names.join(', ')}`);
  await progress.phase('building programs', async (detail) => {
    detail('fetching their sources');
    // `go list` downloads the sources, so listing all batches at once downloads them in parallel.
    const stale = await Promise.all(batches.map((batch) => stalePackages(go, batch)));
    const total = new Set(stale.flat()).size;
    let compiled = 0;
    const onPackage = () => detail(`${Math.min(99, Math.floor((100 * ++compiled) / total))} %`);
    for (const batch of batches) await buildBatch(go, batch, onPackage);
  });
}

/** The programs of one module that a single `go build` produces, keyed by the file name that Go gives them. */
interface Batch {
  readonly module: ModuleName;
  readonly programs: ReadonlyMap<string, ToolName>;
}

/** Groups the programs by module. Programs that Go would give the same file name go into separate batches. */
function batchesOf(names: readonly ToolName[]): Batch[] {
  const batches: { module: ModuleName; programs: Map<string, ToolName> }[] = [];
  for (const name of names) {
    const { module, package: path } = tools[name];
    const program = basename(path.replace(/\/v\d+$/u, ''));
    const existing = batches.find((batch) => batch.module === module && !batch.programs.has(program));
    if (existing === undefined) batches.push({ module, programs: new Map([[program, name]]) });
    else existing.programs.set(program, name);
  }
  return batches;
}

/** Tells the compiler to generate no debug information, which the linker's `-w` would discard anyway. */
const noDebugInformation = '-gcflags=all=-dwarf=false';

/**
 * Garbage collection takes much of the compiler's time, so run it less often. With GOMEMLIMIT at 2 GiB, two compilers still fit in the
 * demo's 6 GiB.
 */
const goGcEnvironment = { GOGC: '400', GOMEMLIMIT: '2GiB' };

/** The flags, packages, working directory and environment with which Go is called for a batch. */
async function goInvocationOf(go: string, { module, programs }: Batch) {
  const { stamp, tags } = modules[module];
  const options = {
    cwd: join(repository, 'lab', 'toolchain', module),
    env: { ...goGcEnvironment, ...process.env, CGO_ENABLED: '0', GOFLAGS: '-mod=readonly', GOWORK: 'off' },
  };
  const sourceOf = async ([program, name]: [string, ToolName]) => {
    const { package: path, leftOut } = tools[name];
    if (leftOut === undefined) return path;
    // Go's `-overlay` refuses to replace a file of a downloaded module, so a copy of main.go is built.
    const directory = await run(go, ['list', '-find', '-f', '{{.Dir}}', path], options);
    const lines = readFileSync(join(directory.trim(), 'main.go'), 'utf8').split('\n');
    const copy = join(cacheDirectory(), 'sources', `${program}.go`);
    writeAtomically(copy, lines.filter((line) => !leftOut.some((left) => line === `\t_ "${left}"`)).join('\n'));
    return copy;
  };
  return {
    flags: ['-trimpath', noDebugInformation, `-ldflags=${['-s', '-w', ...stamp].join(' ')}`, `-tags=${tags}`],
    packages: await Promise.all([...programs].map(sourceOf)),
    options,
  };
}

/**
 * The packages that Go has to compile for a batch, each with its version. Batches that need the same version of a package compile it only
 * once.
 */
async function stalePackages(go: string, batch: Batch): Promise<string[]> {
  const { flags, packages, options } = await goInvocationOf(go, batch);
  const format = '{{if .Stale}}{{.ImportPath}} {{with .Module}}{{.Version}}{{end}}{{end}}';
  const listed = await run(go, ['list', '-deps', '-f', format, ...flags, ...packages], options);
  return listed.split('\n').filter((line) => line !== '');
}

async function buildBatch(go: string, batch: Batch, onPackage: () => void): Promise<void> {
  const { flags, packages, options } = await goInvocationOf(go, batch);
  const bin = join(cacheDirectory(), 'bin');
  mkdirSync(bin, { recursive: true });
  const staging = freshPartialPath(join(bin, `.${batch.module}`));
  mkdirSync(staging);
  await run(go, ['build', '-v', ...flags, '-o', `${staging}/`, ...packages], { ...options, onErrorLine: onPackage });
  for (const [program, name] of batch.programs) {
    chmodSync(join(staging, program), 0o755);
    renameSync(join(staging, program), join(bin, name));
  }
  rmSync(staging, { recursive: true });
}
