import { exit } from 'node:process';
import { fileURLToPath } from 'node:url';
import { Command, Option } from 'commander';
import { exponent, measureGrowth } from './scale/growth.ts';
import { inOwnNetwork } from '../fleet/own-network.ts';
import { measureFleetObservations, observationColumns } from './scale/observations.ts';
import { printTable } from './scale/print-table.ts';
import type { ProgramOptions } from './scale/program.ts';

/**
 * - `growth` measures how a Temporal worker's CPU time grows with the number of nodes.
 * - `looks` measures what it costs to observe and watch the nodes over SSH.
 * - `program` measures the whole program, starting with `apply`, against a real Temporal, Vault, etcd and API server. It needs root.
 */
const parts = ['growth', 'looks', 'program'] as const;
type Part = (typeof parts)[number];

interface Options {
  only: Part[];
  nodes: number;
  workers: string[];
  rounds: number;
  latency: number;
  silent: number;
  closed: number;
  seed: number;
}

const number = (text: string): number => Number(text);

const options = new Command('bench:scale')
  .description(
    'Benchmarks large clusters of simulated nodes: a Temporal worker’s CPU time, its observations over SSH, and the whole program',
  )
  .addHelpText('after', '\nThe part `program` needs root, and takes 20 minutes for 1,000 nodes on 2 CPUs.')
  .addOption(new Option('--only <parts...>', 'what to measure').choices(parts).default([...parts]))
  .option('--nodes <n>', 'size of the fleet', number, 1000)
  .option(
    '--workers <counts...>',
    'numbers of Temporal workers in the part `program`; each number is measured in turn',
    ['1'],
  )
  .option(
    '--rounds <n>',
    'how many containers the part `program` kills; that part also runs 5 × n reconciles to measure memory',
    number,
    20,
  )
  .option('--latency <ms>', 'maximum response time of a node', number, 20)
  .option('--silent <n>', 'how many nodes accept connections and say nothing', number, 0)
  .option('--closed <n>', 'how many nodes refuse connections', number, 0)
  .option('--seed <n>', 'random seed for each node’s response time', number, 1)
  .parse()
  .opts<Options>();

if (options.only.includes('growth')) {
  const sizes = [100, 300, 1000].filter((size) => size < options.nodes).concat(options.nodes);
  const rows = (await measureGrowth(sizes)).map(({ what, milliseconds }) => [
    what,
    ...milliseconds.map((spent) => spent.toFixed(0)),
    exponent(sizes, milliseconds).toFixed(2),
  ]);
  const columns = ['what', ...sizes.map((size) => `${size} nodes`), 'exponent'];
  printTable('CPU time in milliseconds, without connections', columns, rows);
}
if (options.only.includes('looks')) {
  const { nodes, silent, closed } = options;
  printTable(
    `${nodes} nodes, ${silent + closed} of them down`,
    observationColumns,
    await measureFleetObservations(options),
  );
}
if (options.only.includes('program')) {
  const { nodes, workers, rounds, latency, seed } = options;
  const programOptions: ProgramOptions = { nodes, workers: workers.map(number), rounds, latency, seed };
  exit(await inOwnNetwork(fileURLToPath(import.meta.resolve('./scale/program.ts')), [JSON.stringify(programOptions)]));
}
exit(0);
