import process from 'node:process';
import type { SuiteOutcome } from './run-all/count.ts';
import { lint } from './run-all/lint.ts';
import { createTestRunDirectory } from './run-all/run-directory.ts';
import type { RunContext } from './run-all/run-directory.ts';
import { prepare } from './run-all/prepare.ts';
import { cpuBoundParts, ioBoundPart, partOfSuite, runPart } from './run-all/parts.ts';
import type { Part } from './run-all/parts.ts';
import { selectionOf, usage } from './run-all/selection.ts';
import type { Selection } from './run-all/selection.ts';
import { failedSuiteOutcome, totalsOf, verdictText } from './run-all/verdict.ts';

/** `npm test`, `test:suite` and `test:all`: runs all that is selected, even if some of it fails. Leaves no process running. */
async function runAll(selection: Selection, signal: AbortSignal): Promise<SuiteOutcome[]> {
  const outcomes: SuiteOutcome[] = [];
  const runDirectory = await createTestRunDirectory();
  try {
    await runEach(selection, outcomes, {
      runDirectory,
      signal,
      deadline: Date.now() + selection.limitMinutes * 60_000,
    });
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

async function runEach({ basics, suites }: Selection, outcomes: SuiteOutcome[], context: RunContext): Promise<void> {
  const run = async (parts: readonly Part[]) => {
    for (const part of parts) if (!context.signal.aborted) outcomes.push(await runPart(part, context));
  };
  if (basics) outcomes.push(await lint(context));
  if (context.signal.aborted) return;
  outcomes.push(...(await prepare(context)));
  if (basics) await Promise.all([run(cpuBoundParts), run([ioBoundPart])]);
  // Scenarios run alone. A cluster that lacks CPU time retries its steps, and the whole run then takes longer.
  await run(suites.map(partOfSuite));
}

const selection = selectionOf(process.argv.slice(2));
if (selection === undefined) {
  process.stderr.write(usage);
  process.exit(2);
}
process.stdout.write(`suites of scenarios in this run: ${selection.suites.join(', ')}\n`);

const cancelled = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => cancelled.abort(signal));

const outcomes = await runAll(selection, cancelled.signal);
const { passed, failed } = totalsOf(outcomes);
process.stdout.write(verdictText(outcomes));
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
