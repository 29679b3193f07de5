import { writeFileSync } from 'node:fs';
import { stdout } from 'node:process';
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';
import type { FileResult } from './count.ts';

type TestErrors = readonly { readonly message?: string; readonly stack?: string }[];

/** Prints each failure immediately, so that failures are visible even if the run is cut short. At the end, writes the report to be counted. */
export class RunReporter implements Reporter {
  readonly #reportPath: string;

  constructor(reportPath: string) {
    this.#reportPath = reportPath;
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result();
    if (state === 'failed') printFailures(test.fullName, errors ?? []);
    else if (test.diagnostic()?.flaky) printFailures(`an earlier attempt of ${test.fullName}`, errors ?? []);
  }

  onTestSuiteResult(suite: TestSuite): void {
    printFailures(`setup or teardown of ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(module: TestModule): void {
    printFailures(module.relativeModuleId, module.errors());
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    writeFileSync(this.#reportPath, JSON.stringify(modules.map(resultOf)));
  }
}

function resultOf(module: TestModule): FileResult {
  return {
    name: module.relativeModuleId,
    state: module.state(),
    message: module.errors()[0]?.message ?? '',
    milliseconds: module.diagnostic().duration,
    tests: [...module.children.allTests()].map((test) => ({
      name: test.fullName,
      state: test.result().state,
      retried: test.diagnostic()?.flaky ?? false,
    })),
  };
}

function printFailures(what: string, errors: TestErrors): void {
  for (const { message, stack } of errors)
    stdout.write(`    failed  ${what}: ${message ?? ''}\n${ownStackFrames(stack)}`);
}

/** The stack frames outside node_modules. */
function ownStackFrames(stack = ''): string {
  const ours = stack.split('\n').filter((line) => /^\s*at /.test(line) && !line.includes('node_modules'));
  return ours.map((line) => `        ${line.trim()}\n`).join('');
}
