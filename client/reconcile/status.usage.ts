import { Command } from 'commander';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function statusCommand(): Command {
  const command = new Command('status')
    .description('show the state of the cluster and of each node, and any blockers')
    .option('-w, --watch', 'refresh every 2 s, until Ctrl-C')
    .action(lazySessionAction(async () => (await import('./status.ts')).showStatus));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client status',
    'cke-client status --watch',
    'cke-client status --output json | jq \'.view.nodes[] | select(.ready != "true")\'',
  ]);
}
