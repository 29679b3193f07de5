import { loadavg } from 'node:os';
import { stdout } from 'node:process';
import Table from 'cli-table3';
import { Command, Option } from 'commander';
import { explain } from '../../lab/errors.ts';
import { bootstrap } from './bootstrap.ts';
import { certificates } from './certificates.ts';
import { measureCommands } from './commands.ts';
import type { Figure } from './figures.ts';
import { memory } from './memory.ts';
import { measureNoOpReconcile } from './no-op.ts';
import { measureRecovery } from './recovery.ts';
import { resources } from './resources.ts';
import { measureReplacement } from './replacement.ts';
import { restarts } from './restarts.ts';
import { simulation } from './simulation.ts';
import { openBenchLab, type BenchLab } from './bench-lab.ts';
import { upgrade } from './upgrade.ts';

const parts = [
  'bootstrap',
  'no-op',
  'recovery',
  'restarts',
  'replacement',
  'certificates',
  'memory',
  'resources',
  'upgrade',
  'simulation',
  'commands',
] as const;
type Part = (typeof parts)[number];

interface Options {
  name: string;
  only?: Part[];
  rounds: number;
  keep?: true;
}

const measure: Record<
  Exclude<Part, 'simulation' | 'commands'>,
  (benchLab: BenchLab, rounds: number) => Promise<Figure[]>
> = {
  bootstrap,
  'no-op': measureNoOpReconcile,
  recovery: measureRecovery,
  restarts,
  replacement: (benchLab) => measureReplacement(benchLab),
  certificates: (benchLab) => certificates(benchLab),
  memory: (benchLab) => memory(benchLab),
  resources,
  upgrade: (benchLab) => upgrade(benchLab),
};

const options = new Command('bench')
  .description('Runs benchmarks in a dedicated lab, and prints our results beside CKE’s')
  .addOption(new Option('-n, --name <lab>', 'which lab').default('bench'))
  .addOption(
    new Option('--only <parts...>', 'parts to run; without bootstrap, a cluster from an earlier run is needed').choices(
      parts,
    ),
  )
  .addOption(
    new Option('--rounds <n>', 'how many times to run each repeatable measurement').default(20).argParser(Number),
  )
  .option('--keep', 'leave the lab up')
  .parse()
  .opts<Options>();

/**
 * `npm run bench`: runs the parts in order in a fresh lab and prints one table. The upgrade gets its own lab, whose nodes also have the
 * images of the previous versions.
 */
async function bench({ name, only = [...parts], rounds, keep }: Options): Promise<void> {
  const load = loadavg()[0] ?? 0;
  const labParts = parts
    .filter((one) => one !== 'simulation' && one !== 'commands')
    .filter((one) => only.includes(one));
  const [upgradeParts, otherParts] = [
    labParts.filter((one) => one === 'upgrade'),
    labParts.filter((one) => one !== 'upgrade'),
  ];
  const figures: Figure[] = [];
  if (only.includes('simulation')) figures.push(...(await simulation()));
  if (only.includes('commands')) figures.push(...measureCommands());
  for (const [lab, chosen, images] of [
    [name, otherParts, 'present'],
    [`${name}-upgrade`, upgradeParts, 'older too'],
  ] as const) {
    if (chosen.length === 0) continue;
    const benchLab = await openBenchLab(lab, { images });
    try {
      for (const part of chosen) figures.push(...(await measure[part](benchLab, rounds)));
    } finally {
      await benchLab.client.connection.close();
      if (!keep) await benchLab.lab.down();
    }
  }
  const table = new Table({ head: ['what', 'here', 'CKE 1.35.4', 'goal'], style: { head: [], border: [] } });
  for (const { what, ours, cke = '', goal = '' } of figures) table.push([what, ours, cke, goal]);
  stdout.write(`${table.toString()}\nload average before the run: ${load.toFixed(1)}\n`);
}

try {
  await bench(options);
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
