import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { flags } from '../../lab/command.ts';
import { explain } from '../../lab/errors.ts';
import { Progress } from '../../lab/progress.ts';
import { cacheDirectory } from '../../lab/state.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { prepareKubectl } from '../scenarios/support/cluster-setup.ts';
import { writeDeclaration } from '../scenarios/support/declaration.ts';
import { apply, cluster, lab, run, untilConverged } from '../scenarios/support/harness.ts';
import { execute, minutesAndSeconds } from '../run-all/execute.ts';
import { limits } from './limits.ts';
import { resultsOf, succeeded, summary } from './report.ts';

function positive(text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a whole number above 0.');
}

function pattern(text: string): RegExp {
  try {
    return new RegExp(text);
  } catch {
    throw new InvalidArgumentError('It must be a regular expression.');
  }
}

const command = new Command('test:conformance')
  .description('Runs Kubernetes’ conformance tests against a cluster in a dedicated lab')
  .argument(
    '[focus]',
    'a regular expression for the names of the tests to run, e.g. "sig-node|sig-storage"',
    pattern,
    /./,
  )
  .option('--skip <pattern>', 'a regular expression for the names of the tests to leave out', pattern)
  .option('--processes <count>', 'how many tests run at once; [Serial] ones run alone at the end', positive, 12)
  .option('--minutes <count>', 'the time after which the tests are stopped', positive, 120)
  .option('--keep', 'reuse the lab if it is up, and leave it up')
  .parse();
const [focus] = command.processedArgs as [RegExp];
const { skip, processes, minutes, keep } = command.opts<{
  skip?: RegExp;
  processes: number;
  minutes: number;
  keep?: true;
}>();

const reports = join(cacheDirectory(), 'conformance');
const reportName = 'report.json';

async function startCluster(): Promise<void> {
  if (!existsSync(lab.paths.directory)) {
    // Of the lab's systems, only forky has containerd 2, which some of the features under test need.
    await lab.up({ controlPlanes: 1, workers: 2, systems: ['forky'], images: 'conformance too' });
    await run('cke-client', 'init', cluster, '--ssh-key', lab.paths.sshKey);
  }
  await lab.startWorkers();
  const names = lab.nodes().map(({ name }) => name);
  // On a busy machine the first operation may give up on a step. A later operation completes the work.
  if ((await apply(writeDeclaration(undefined, names))).outcome !== 'converged') await untilConverged(300);
  await prepareKubectl();
}

function ginkgoArguments(tests: string): string[] {
  const skipped = [
    ...limits.map(({ test }) => test.replaceAll(/[^\w ]/g, '.')),
    ...(skip === undefined ? [] : [skip.source]),
  ];
  return [
    ...flags({ 'label-filter': 'Conformance', focus: focus.source, procs: processes, timeout: `${minutes}m` }),
    ...skipped.map((source) => `--skip=${source}`),
    ...flags({ 'output-dir': reports, 'json-report': reportName }),
    '--silence-skips',
    '--no-color',
    tests,
    '--',
    ...flags({ kubeconfig: lab.paths.kubeconfig, provider: 'skeleton' }),
  ];
}

async function runTests(signal: AbortSignal): Promise<boolean> {
  const tools = await resolveTools(['ginkgo', 'e2e.test'], new Progress());
  await startCluster();
  rmSync(reports, { recursive: true, force: true });
  mkdirSync(reports, { recursive: true });
  const { code, milliseconds } = await execute({
    title: 'conformance',
    argv: [tools('ginkgo'), ...ginkgoArguments(tools('e2e.test'))],
    env: { ...process.env, ...lab.environment() },
    // Ginkgo stops at its own timeout, and then needs time to clean up and to write the report.
    limitMilliseconds: (minutes + 10) * 60_000,
    signal,
  });
  const report = join(reports, reportName);
  const results = existsSync(report) ? resultsOf(readFileSync(report, 'utf8'), { focus, skip, limits }) : [];
  console.log(`\n${summary(results, limits)}`);
  console.log(results.length === 0 ? 'No test ran.' : `Took ${minutesAndSeconds(milliseconds)}. Details: ${report}`);
  return code === 0 && succeeded(results);
}

const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM']) process.once(name, () => interruption.abort());
try {
  if (keep === undefined) await lab.down();
  try {
    process.exitCode = (await runTests(interruption.signal)) ? 0 : 1;
  } finally {
    if (keep === undefined) await lab.down();
  }
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
// The idle cke-client processes that the harness reuses would keep this process alive.
process.exit();
