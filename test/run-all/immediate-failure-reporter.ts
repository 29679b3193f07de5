import { stdout } from 'node:process';
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

type TestErrors = readonly { readonly message?: string; readonly stack?: string }[];

/** Prints each failure immediately, so that failures are visible even if the run is cut short. */
export class ImmediateFailureReporter implements Reporter {
  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result();
    if (state === 'failed') printFailures(test.fullName, errors ?? []);
  }

  onTestSuiteResult(suite: TestSuite): void {
    printFailures(`setup or teardown of ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(module: TestModule): void {
    printFailures(module.relativeModuleId, module.errors());
  }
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
