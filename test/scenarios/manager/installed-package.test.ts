import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import { tryRun, run } from '../../../lab/command.ts';
import { repository } from '../../../lab/state.ts';
import program from '../../../package.json' with { type: 'json' };
import { writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { cluster, lab } from '../support/harness.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-installed-'));

/** The arguments to `npm install`. With the git URL, npm installs the last commit, without uncommitted changes. */
const packages = {
  tarball: join(repository, 'dist', `cke-client-${program.version}.tgz`),
  git: `git+file://${repository}`,
};

describe('packages installed with npm, on Node.js 22', { timeout: 600_000 }, () => {
  let worker: ChildProcess | undefined;

  beforeAll(async () => {
    await install('node', 'node@22');
    await run('npm', ['run', 'packages'], { cwd: repository, env: process.env });
    for (const [from, specification] of Object.entries(packages)) await install(from, specification);
    await ensureCluster();
    await lab.endWorkers();
    worker = spawn('cke-worker', {
      env: { ...environment('git'), ...labEnvironment(), CKE_WORKFLOW_BUNDLE: undefined, VAULT_TOKEN: undefined },
      stdio: ['ignore', 'ignore', 'inherit'],
    });
  });
  afterAll(async () => {
    if (worker?.kill('SIGTERM') === true) await once(worker, 'exit');
    rmSync(directory, { recursive: true });
    await ensureCluster();
  });

  test.each(Object.keys(packages))(
    'from %s: cke-client applies a change, and cke-worker carries it out',
    async (from) => {
      const file = writeDeclaration((document) =>
        document.setIn(['nodes', 3, 'labels'], document.createNode({ 'example.com/from': from })),
      );
      const args = ['apply', file, '--yes', '--cluster', cluster, '--output', 'json'];
      const result = await tryRun('cke-client', args, { env: { ...environment(from), ...labEnvironment() } });
      expect(result.code, result.stderr).toBe(0);
      const report = fromJson<OperationReport>(result.stdout);
      expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
      expect(report.done).not.toEqual([]);
    },
  );
});

const binDirectoryOf = (folder: string) => join(directory, folder, 'node_modules', '.bin');

async function install(folder: string, specification: string): Promise<void> {
  mkdirSync(join(directory, folder));
  await run('npm', ['install', '--prefix', join(directory, folder), specification], { env: environment(folder) });
}

/** An environment whose PATH starts with the bin directory of the installation in `folder`, followed by that of Node.js 22. */
function environment(folder: string): NodeJS.ProcessEnv {
  return { ...process.env, PATH: [binDirectoryOf(folder), binDirectoryOf('node'), process.env['PATH']].join(':') };
}

/** The lab's environment without its PATH, which would select the lab's own cke-client. */
function labEnvironment(): NodeJS.ProcessEnv {
  const { PATH: _labPath, ...others } = lab.environment();
  return others;
}
