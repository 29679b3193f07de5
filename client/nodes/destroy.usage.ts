import { Command } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { withConfirm } from '../cli/confirm-cluster-name.ts';
import { lazySessionAction } from '../cli/action.ts';

export function destroyCommand(): Command {
  const command = new Command('destroy')
    .description('stop and remove all components of the cluster on its nodes')
    .option('--purge', "delete etcd's data at once, instead of moving it to a trash directory on each control plane")
    .action(lazySessionAction(async () => (await import('./destroy.ts')).destroy));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the removal has begun' });
  return withExamples(withOutput(withCluster(withConfirm(command))), [
    'cke-client destroy --cluster staging',
    'cke-client destroy --cluster staging --confirm staging --no-wait',
  ]);
}
