import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { withLock } from './lock.ts';
import { tryRun, run } from './command.ts';
import { LabError } from './errors.ts';
import { debianKeyring, findProgram } from './requirements.ts';
import type { Progress } from './progress.ts';
import { mirror } from './roots.ts';
import { cacheDirectory, freshPartialPath, repository, writeAtomically } from './state.ts';
import { showsPinnedVersion, modules, packageArchives, tools } from './versions.ts';
import type { ArchiveName, ModuleName, ProgramName, ToolName } from './versions.ts';

/** Returns the absolute path of one of the requested programs or archives. */
export type Toolchain<T extends ToolName> = (name: T) => string;

/**
 * Looks for the pinned version of each program on PATH, then in the cache. Builds missing programs from their Go modules into the cache,
 * and missing archives from Debian's packages. Throws LabError when Go is missing or a build fails.
 */
export async function resolveTools<T extends ToolName>(names: readonly T[], progress: Progress): Promise<Toolchain<T>> {
  const unique = [...new Set<ToolName>(names)];
  for (const name of unique.filter(isArchive)) await ensureArchive(name, progress);
  const programs = await ensurePrograms(
    unique.filter((name) => !isArchive(name)),
    progress,
  );
  return (name: ToolName) => (isArchive(name) ? archivePath(name) : (programs.get(name) ?? throwVersionMismatch(name)));
}

const isArchive = (name: ToolName): name is ArchiveName => name in packageArchives;

function archivePath(name: ArchiveName): string {
  const key = createHash('sha256').update(packageArchives[name].join()).digest('hex').slice(0, 12);
  return join(cacheDirectory(), 'roots', `${name}-${key}.tar`);
}

async function ensureArchive(name: ArchiveName, progress: Progress): Promise<void> {
  const path = archivePath(name);
  if (existsSync(path)) return;
  mkdirSync(dirname(path), { recursive: true });
  await progress.phase(`unpacking Debian packages for ${name}`, async (detail) => {
    const partial = freshPartialPath(path);
    const contents = ['--variant=extract', `--include=${packageArchives[name].join()}`, '--skip=output/dev'];
    const options = [...contents, '--mode=root', '--format=tar', `--keyring=${debianKeyring}`];
    await run('mmdebstrap', [...options, 'bookworm', partial, `deb ${mirror}/debian bookworm main`], {
      onErrorLine: detail,
    });
    // These are copies of this machine's files, and Docker mounts its own over them.
    await run('tar', ['--delete', '-f', partial, './etc/hostname', './etc/resolv.conf']);
    renameSync(partial, path);
  });
}

async function ensurePrograms(names: readonly ProgramName[], progress: Progress) {
  const found = await findTools(names);
  const missing = names.filter((name) => !found.has(name));
  if (missing.length === 0) return found;
  await withLock(join(cacheDirectory(), 'build.lock'), progress, async () => {
    const builtMeanwhile = await findTools(missing);
    const stillMissing = missing.filter((name) => !builtMeanwhile.has(name));
    if (stillMissing.length > 0) await build(stillMissing, progress);
  });
  return findTools(names);
}

async function findTools(names: readonly ProgramName[]): Promise<ReadonlyMap<ProgramName, string>> {
  const found = await Promise.all(names.map(async (name) => [name, await findTool(name)] as const));
  return new Map(found.flatMap(([name, path]) => (path === undefined ? [] : [[name, path] as const])));
}

function throwVersionMismatch(name: ProgramName): never {
  throw new LabError({
    what: `${name} is not available at version ${modules[tools[name].module].version}`,
    why: `lab/toolchain/${tools[name].module}/go.mod pins another version`,
    fix: 'make lab/versions.ts and that go.mod agree',
  });
}

async function findTool(name: ProgramName): Promise<string | undefined> {
  const cached = join(cacheDirectory(), 'bin', name);
  for (const path of [findProgram(name), cached]) {
    if (path !== undefined && existsSync(path) && (await hasVersion(name, path))) return path;
  }
  return undefined;
}

/** Running a 100 MB program to get its version is slow, so the output is cached, keyed by the file's size and modification time. */
async function hasVersion(name: ProgramName, path: string): Promise<boolean> {
  const { size, mtimeMs } = statSync(path);
  const cacheFile = join(cacheDirectory(), 'versions', `${path.replaceAll('/', '_')}.txt`);
  const key = `${size} ${mtimeMs} `;
  const cached = existsSync(cacheFile) ? readFileSync(cacheFile, 'utf8') : '';
  const versionOutput = cached.startsWith(key) ? cached.slice(key.length) : await askVersion(name, path);
  if (!cached.startsWith(key)) writeAtomically(cacheFile, key + versionOutput);
  return showsPinnedVersion(name, versionOutput);
}

async function askVersion(name: ProgramName, path: string): Promise<string> {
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

async function build(names: readonly ProgramName[], progress: Progress): Promise<void> {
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
  /** Whether the programs are tests, which `go test` builds. */
  readonly tests: boolean;
  readonly programs: ReadonlyMap<string, ProgramName>;
}

/** Groups the programs by module. Programs that Go would give the same file name go into separate batches. */
function batchesOf(names: readonly ProgramName[]): Batch[] {
  const batches: (Batch & { programs: Map<string, ProgramName> })[] = [];
  for (const name of names) {
    const { module, package: path, tests = false } = tools[name];
    const program = basename(path.replace(/\/v\d+$/u, '')) + (tests ? '.test' : '');
    const existing = batches.find(
      (batch) => batch.module === module && batch.tests === tests && !batch.programs.has(program),
    );
    if (existing === undefined) batches.push({ module, tests, programs: new Map([[program, name]]) });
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
  const sourceOf = async ([program, name]: [string, ProgramName]) => {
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
  const listed = await run(
    go,
    ['list', '-deps', '-f', format, ...(batch.tests ? ['-test'] : []), ...flags, ...packages],
    options,
  );
  return listed.split('\n').filter((line) => line !== '');
}

async function buildBatch(go: string, batch: Batch, onPackage: () => void): Promise<void> {
  const { flags, packages, options } = await goInvocationOf(go, batch);
  const bin = join(cacheDirectory(), 'bin');
  mkdirSync(bin, { recursive: true });
  const staging = freshPartialPath(join(bin, `.${batch.module}`));
  mkdirSync(staging);
  await run(
    go,
    [...(batch.tests ? ['test', '-c', '-vet=off'] : ['build', '-v']), ...flags, '-o', `${staging}/`, ...packages],
    { ...options, onErrorLine: onPackage },
  );
  for (const [program, name] of batch.programs) {
    chmodSync(join(staging, program), 0o755);
    renameSync(join(staging, program), join(bin, name));
  }
  rmSync(staging, { recursive: true });
}
