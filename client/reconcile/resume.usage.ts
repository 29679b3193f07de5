import { Command } from 'commander';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function resumeCommand(): Command {
  const command = new Command('resume')
    .description('end the pause of the cluster or of a node')
    .option('--node <name>', 'end the pause of this node')
    .action(lazySessionAction(async () => (await import('./resume.ts')).resumeClusterOrNode));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client resume',
    'cke-client resume --cluster prod',
    'cke-client resume --node worker-3',
  ]);
}
