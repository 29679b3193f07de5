import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import process from 'node:process';

/** Only `npm test` runs these files: they test a thousand nodes or more, search exhaustively, or build the npm packages. */
const slowFiles = [
  'test/unit/many-nodes.test.ts',
  'test/unit/inventory-year.test.ts',
  'test/simulation/*/**',
  'test/simulation/killed-worker.test.ts',
  'test/simulation/mutants.test.ts',
  'test/workflow/packages.test.ts',
];

/** `npm run test:quick` runs these commands, and stops at the first that fails. */
const commands = [
  ['tsc', '--noEmit'],
  ['oxlint', '--type-aware'],
  ['prettier', '--check', '--cache', '.'],
  [
    'vitest',
    'run',
    ...['unit', 'workflow', 'simulation'].map((project) => `--project=${project}`),
    ...slowFiles.map((file) => `--exclude=${file}`),
    '--testNamePattern=^(?!.*1000 nodes)',
  ],
];

// One more test process than CPUs, because many tests wait for timeouts.
const env = { SIMULATED_SCHEDULES: '50', VITEST_MAX_WORKERS: String(availableParallelism() + 1), ...process.env };
const passed = commands.every(
  ([program = '', ...args]) => spawnSync(program, args, { env, stdio: 'inherit' }).status === 0,
);
process.exitCode = passed ? 0 : 1;
