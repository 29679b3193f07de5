import { Command } from 'commander';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function doctorCommand(): Command {
  const command = new Command('doctor')
    .description('check everything that the manager needs, and suggest a fix for each problem')
    .action(lazyAction(async () => (await import('./doctor.ts')).runDoctor));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client doctor',
    'cke-client doctor --output json | jq \'.[] | select(.state == "bad")\'',
  ]);
}
