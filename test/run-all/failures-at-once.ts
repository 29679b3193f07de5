import { stdout } from 'node:process';
import type { Reporter, TestCase, TestModule, TestSuite } from 'vitest/node';

type Failed = readonly { readonly message?: string; readonly stack?: string }[];

/** Prints each failure immediately, so that failures are visible even if the run is cut short. */
export class FailuresAtOnce implements Reporter {
  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result();
    if (state === 'failed') tell(test.fullName, errors ?? []);
  }

  onTestSuiteResult(suite: TestSuite): void {
    tell(`setup or teardown of ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(module: TestModule): void {
    tell(module.relativeModuleId, module.errors());
  }
}

function tell(what: string, errors: Failed): void {
  for (const { message, stack } of errors) stdout.write(`    failed  ${what}: ${message ?? ''}\n${placesIn(stack)}`);
}

/** The stack frames outside node_modules. */
function placesIn(stack = ''): string {
  const ours = stack.split('\n').filter((line) => /^\s*at /.test(line) && !line.includes('node_modules'));
  return ours.map((line) => `        ${line.trim()}\n`).join('');
}
