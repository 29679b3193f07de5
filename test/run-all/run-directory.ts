import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import process, { env } from 'node:process';
import { tryRun } from '../../lab/command.ts';
import { signalIfRunning, startTimeOf } from '../../lab/processes.ts';
import { repository } from '../../lab/state.ts';
import { tryMountTmpfs, unmountTmpfs } from './memory.ts';

/** The directory where one run of `npm test` keeps its labs, reports and temporary files, so that all of them can be cleaned up. */
export interface TestRunDirectory {
  readonly directory: string;
  /**
   * The environment for the run's programs. It omits the cluster settings of the developer's shell, and points labs and temporary files
   * at the run's own directories.
   */
  readonly environment: NodeJS.ProcessEnv;
  /** Takes down every lab, kills every process of the run and removes the files. Returns the labs that could not be taken down. */
  close(): Promise<string[]>;
}

/** The context passed to each part of a run. */
export interface RunContext {
  readonly runDirectory: TestRunDirectory;
  readonly signal: AbortSignal;
  /** The deadline of the whole run, in milliseconds since 1970. */
  readonly deadline: number;
}

const prefix = 'test-run-';
/** A symlink to the run's temporary directory. That directory is kept elsewhere because Unix sockets need short paths. */
const temporaryLink = 'temporary';
/** An environment variable that marks every process started by a run. */
const runMarkerVariable = 'CKE_TEST_RUN';

/** Creates the directory of this run, after removing the leftovers of killed runs. */
export async function createTestRunDirectory(): Promise<TestRunDirectory> {
  const parent = join(repository, '.lab');
  mkdirSync(parent, { recursive: true });
  for (const name of readdirSync(parent)) {
    if (name.startsWith(prefix) && !isRunAlive(name)) await cleanUpTestRun(join(parent, name));
  }
  const directory = join(parent, `${prefix}${process.pid}-${startTimeOf(process.pid)}`);
  mkdirSync(directory);
  const temporary = mkdtempSync(join(tmpdir(), 'cke-test-'));
  for (const path of [directory, temporary]) await tryMountTmpfs(path);
  symlinkSync(temporary, join(directory, temporaryLink));
  return {
    directory,
    environment: {
      ...withoutClusterVariables(env),
      CKE_LAB_STATE: directory,
      TMPDIR: temporary,
      [runMarkerVariable]: basename(directory),
      CI: 'true',
      FORCE_COLOR: env['FORCE_COLOR'] ?? '0',
    },
    close: () => cleanUpTestRun(directory),
  };
}

function withoutClusterVariables(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const excluded =
    /^(CKE_(?!LAB_CACHE$|LAB_DEBIAN_MIRROR$)|VAULT_|ETCDCTL_|TEMPORAL_|KUBECONFIG$|NODE_OPTIONS$|VITEST)/;
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !excluded.test(name)));
}

function isRunAlive(name: string): boolean {
  const [pid, startTime] = name.slice(prefix.length).split('-');
  return startTimeOf(Number(pid)) === startTime;
}

/** Stops each lab with its `down` command, then kills any remaining process that has the run's mark in its environment. */
async function cleanUpTestRun(directory: string): Promise<string[]> {
  const leftoverLabs: string[] = [];
  for (const lab of readdirSync(directory, { withFileTypes: true })) {
    if (!lab.isDirectory() || lab.name.startsWith('.')) continue;
    const argv = [join(repository, 'lab', 'main.ts'), 'down', '--name', lab.name];
    const { code, stderr } = await tryRun(process.execPath, argv, { env: { ...env, CKE_LAB_STATE: directory } });
    if (code !== 0) leftoverLabs.push(`lab ${lab.name} in ${directory}: ${stderr.trim()}`);
  }
  for (const pid of processesMarked(basename(directory))) signalIfRunning(pid, 'SIGKILL');
  const temporary = join(directory, temporaryLink);
  if (existsSync(temporary)) await remove(realpathSync(temporary));
  if (leftoverLabs.length === 0) await remove(directory);
  return leftoverLabs;
}

async function remove(directory: string): Promise<void> {
  await unmountTmpfs(directory);
  rmSync(directory, { recursive: true, force: true });
}

function processesMarked(run: string): number[] {
  const wanted = `${runMarkerVariable}=${run}`;
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && environmentOf(name).includes(wanted))
    .map(Number);
}

function environmentOf(pid: string): string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0');
  } catch {
    return [];
  }
}
