import { Command } from 'commander';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function whyCommand(): Command {
  const command = new Command('why')
    .description('show everything that is known about one node')
    .argument('<node>', 'Kubernetes name of the node')
    .action(lazySessionAction(async () => (await import('./why.ts')).explainNode));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client why worker-1',
    'cke-client why cp-2 --output json',
  ]);
}
