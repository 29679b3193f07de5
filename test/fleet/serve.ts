/** Runs a simulated fleet in its own process, to keep its CPU time separate from the worker's. Started by `npm run bench:scale`. */
import process from 'node:process';
import { startHollowNodes, type Counts } from './hollow-nodes.ts';
import { planFleet, type FleetOptions } from './look-at-fleet.ts';

export interface Told {
  port: number;
  counts: Counts;
  /** CPU time since the process started, in microseconds. */
  cpu: number;
}

const options = JSON.parse(process.argv[2] ?? '') as FleetOptions;
const nodes = await startHollowNodes(planFleet(options).fleet);

function tell(): void {
  const { user, system } = process.cpuUsage();
  const told: Told = { port: nodes.port, counts: nodes.count(), cpu: user + system };
  process.send?.(told);
}

process.on('message', tell);
process.on('disconnect', () => process.exit());
tell();
