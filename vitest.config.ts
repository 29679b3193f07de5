import { env } from 'node:process';
import { defineConfig } from 'vitest/config';
import { Order } from './test/run-all/order.ts';
import { RunReporter } from './test/run-all/reporter.ts';

/** The file to write the JSON report to. `npm test` sets this for each project. */
const report = env['CKE_TEST_REPORT'];

/** By default, vitest leaves one CPU unused, which is half of a two-CPU machine. */
const maxWorkers = '100%';

/** Tests beside the code they test are unit tests; everything that needs servers lives under test/. */
export default defineConfig({
  test: {
    pool: 'forks',
    sequence: { sequencer: Order },
    reporters: report === undefined ? ['default'] : ['default', new RunReporter(report)],
    projects: [
      {
        test: {
          name: 'unit',
          include: [
            '{cluster,workflows,activities,worker,client,lab}/**/*.test.ts',
            'test/{unit,workload}/**/*.test.ts',
          ],
          testTimeout: 300_000,
          // Reloading the modules for each of 250 files would take longer than running the tests.
          isolate: false,
          maxWorkers,
          setupFiles: ['test/run-all/fresh-modules.ts'],
        },
      },
      {
        test: {
          name: 'simulation',
          include: ['test/simulation/**/*.test.ts'],
          testTimeout: 300_000,
          maxWorkers,
        },
      },
      {
        test: {
          name: 'workflow',
          include: ['test/workflow/**/*.test.ts'],
          globalSetup: ['test/workflow/setup.ts'],
          testTimeout: 300_000,
          hookTimeout: 300_000,
          retry: 1,
          maxWorkers,
        },
      },
      {
        test: {
          name: 'integration',
          include: ['test/integration/**/*.test.ts'],
          testTimeout: 300_000,
          hookTimeout: 600_000,
          retry: 1,
          // Each file starts its own servers, and spends most of its time waiting for them or for timeouts.
          maxWorkers: 4,
          sequence: { groupOrder: 1 },
        },
      },
      {
        test: {
          // Run in suites: see test/scenarios/suites.ts.
          name: 'scenarios',
          include: ['test/scenarios/**/*.test.ts'],
          globalSetup: ['test/scenarios/support/global-setup.ts'],
          testTimeout: 900_000,
          hookTimeout: 1_800_000,
          retry: 1,
          fileParallelism: false,
          // The tests in conformance.test.ts spend most of their time waiting for pods.
          maxConcurrency: 12,
        },
      },
    ],
  },
});
