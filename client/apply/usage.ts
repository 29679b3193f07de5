import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withLostOption } from '../cli/lost-machines.ts';
import { withCluster, withExamples, withOutput, withWait, withYes } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function applyCommand(): Command {
  const command = new Command('apply')
    .description('accept a declaration and make the cluster match it')
    .argument('[file]', 'cluster.yaml, or - for standard input')
    .option(
      '--plan <plan>',
      'instead of cluster.yaml, apply a plan that "cke-client plan --out" saved; refuse if the plan is out of date',
    )
    .action(lazyAction(async () => (await import('./apply.ts')).apply));
  withYes(command, 'do not ask before removing nodes or trusting the host keys of new control planes');
  withWait(command, { byDefault: 'waits', help: 'return as soon as the declaration is accepted' });
  return withExamples(withOutput(withCluster(withFileOption(withLostOption(command)))), [
    'cke-client apply cluster.yaml',
    'cke-client apply cluster.yaml --no-wait',
    'cke-client apply --plan plan.json',
    'generate-cluster | cke-client apply - --yes',
  ]);
}
