import { Command } from 'commander';
import { lazySessionAction } from '../cli/action.ts';
import { fingerprintArgument } from '../cli/arguments.ts';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';

export function approveCommand(): Command {
  const command = new Command('approve')
    .description('approve a step that waits for approval; status lists these steps')
    .argument('<fingerprint>', 'the step’s fingerprint from status; the first 8 digits are enough', fingerprintArgument)
    .action(lazySessionAction(async () => (await import('./answers.ts')).giveAnswer('approve')));
  return withExamples(withOutput(withCluster(command)), ['cke-client approve 3f9c2a71d04be85c6a10']);
}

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
