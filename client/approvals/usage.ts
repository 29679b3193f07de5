import { Command } from 'commander';
import { fingerprintArgument } from '../cli/arguments.ts';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function approveCommand(): Command {
  const command = new Command('approve')
    .description('approve a step that waits for approval; status lists these steps')
    .argument('<fingerprint>', 'the step’s fingerprint from status; the first 8 digits are enough', fingerprintArgument)
    .action(lazySessionAction(async () => (await import('./answers.ts')).giveAnswer('approve')));
  return withExamples(withOutput(withCluster(command)), ['cke-client approve 3f9c2a71d04be85c6a10']);
}
