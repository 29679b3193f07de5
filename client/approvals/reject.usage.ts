import { Command } from 'commander';
import { fingerprintArgument } from '../cli/arguments.ts';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function rejectCommand(): Command {
  const command = new Command('reject')
    .description('reject a step that waits for approval; status lists these steps')
    .argument('<fingerprint>', 'the step’s fingerprint from status; the first 8 digits are enough', fingerprintArgument)
    .requiredOption('-r, --reason <text>', 'shown to the people who requested the step')
    .action(lazySessionAction(async () => (await import('./answers.ts')).giveAnswer('reject')));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client reject 3f9c2a71d04be85c6a10 --reason "not before Monday"',
  ]);
}
