import { Command } from 'commander';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import type { Queue } from './machine-queue.ts';
import { lazySessionAction } from '../cli/action.ts';

export function pauseQueueCommand(queue: Queue, example: string): Command {
  const command = new Command('pause')
    .description(`start no new ${queue}s until you run ${queue} resume`)
    .requiredOption('-r, --reason <text>', `shown to others while ${queue}s are paused`)
    .action(lazySessionAction(async () => (await import('./machine-queue.ts')).pauseQueue(queue)));
  return withExamples(withOutput(withCluster(command)), [`cke-client ${queue} pause --reason "${example}"`]);
}

export function resumeQueueCommand(queue: Queue): Command {
  const command = new Command('resume')
    .description(`allow new ${queue}s to start again`)
    .action(lazySessionAction(async () => (await import('./machine-queue.ts')).resumeQueue(queue)));
  return withExamples(withOutput(withCluster(command)), [`cke-client ${queue} resume`]);
}
