/** Runs a simulated fleet for `npm run bench:scale`, in its own process, so that its CPU time is not counted as the Temporal worker's. */
import process from 'node:process';
import { startHollowNodes, type Counts } from './hollow-nodes.ts';
import { fleetFixture, type FleetOptions } from './fleet-observer.ts';

export interface FleetStats {
  port: number;
  counts: Counts;
  /** CPU time since the process started, in microseconds. */
  cpuMicroseconds: number;
}

const options = JSON.parse(process.argv[2] ?? '') as FleetOptions;
const nodes = await startHollowNodes(fleetFixture(options).fleet);

function sendFleetStats(): void {
  const { user, system } = process.cpuUsage();
  const stats: FleetStats = { port: nodes.port, counts: nodes.count(), cpuMicroseconds: user + system };
  process.send?.(stats);
}

process.on('message', sendFleetStats);
process.on('disconnect', () => process.exit());
sendFleetStats();
