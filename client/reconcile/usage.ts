import { Command } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function reconcileCommand(): Command {
  const command = new Command('reconcile')
    .description('compare the cluster with its declaration now, and fix the differences')
    .action(lazySessionAction(async () => (await import('./reconcile.ts')).reconcile));
  withWait(command, { byDefault: 'returns', help: 'show progress and wait until the operation ends' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client reconcile --wait',
    'cke-client reconcile --cluster prod --wait --output json',
  ]);
}
