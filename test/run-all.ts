import process from 'node:process';
import type { SuiteOutcome } from './run-all/count.ts';
import { lint } from './run-all/lint.ts';
import { createTestRunDirectory } from './run-all/run-directory.ts';
import type { RunContext } from './run-all/run-directory.ts';
import { prepare } from './run-all/prepare.ts';
import { cpuBoundSuites, runSuite, e2eSuite, ioBoundSuite } from './run-all/suites.ts';
import type { Suite } from './run-all/suites.ts';
import { failedSuiteOutcome, totalsOf, verdictText } from './run-all/verdict.ts';

/**
 * The time limit for the whole run, including the first build of the lab's servers. The run is killed from outside after 90 minutes;
 * this lower limit leaves time to print a result. The last suites get only the time that remains.
 * Once the servers are built, a run takes less than an hour.
 */
const runLimitMinutes = 84;

/** `npm test`: runs lint and all five test suites, even if some of them fail. Leaves no process running. */
async function runAll(signal: AbortSignal): Promise<SuiteOutcome[]> {
  const outcomes: SuiteOutcome[] = [];
  const runDirectory = await createTestRunDirectory();
  try {
    await runEach(outcomes, { runDirectory, signal, deadline: Date.now() + runLimitMinutes * 60_000 });
    if (signal.aborted)
      outcomes.push(failedSuiteOutcome('everything else', `not run: ended by ${String(signal.reason)}`));
  } catch (error) {
    outcomes.push(failedSuiteOutcome('npm test', error instanceof Error ? error.message : String(error)));
  } finally {
    const leftoverLabs = await runDirectory.close();
    if (leftoverLabs.length > 0) outcomes.push(failedSuiteOutcome('cleaning up', leftoverLabs.join('; ')));
  }
  return outcomes;
}

async function runEach(outcomes: SuiteOutcome[], context: RunContext): Promise<void> {
  const run = async (suites: readonly Suite[]) => {
    for (const suite of suites) if (!context.signal.aborted) outcomes.push(await runSuite(suite, context));
  };
  outcomes.push(await lint(context));
  if (context.signal.aborted) return;
  outcomes.push(...(await prepare(context)));
  await Promise.all([run(cpuBoundSuites), run([ioBoundSuite])]);
  await run([e2eSuite]);
}

const cancelled = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => cancelled.abort(signal));

const outcomes = await runAll(cancelled.signal);
const { passed, failed } = totalsOf(outcomes);
process.stdout.write(verdictText(outcomes));
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
