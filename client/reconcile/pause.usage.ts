import { Command } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function pauseCommand(): Command {
  const command = new Command('pause')
    .description('stop changing the cluster until you run resume; the cluster is still observed')
    .requiredOption('-r, --reason <text>', 'shown to others during the pause')
    .option('--node <name>', 'pause only this node, for example while you work on it')
    .action(lazySessionAction(async () => (await import('./pause.ts')).pauseClusterOrNode));
  withWait(command, { byDefault: 'waits', help: 'do not wait until the running steps are finished' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client pause --reason "storage maintenance until 14:00"',
    'cke-client pause --node worker-3 --reason "a new disk"',
  ]);
}
