import { Command } from 'commander';
import { lazyAction } from '../cli/action.ts';
import { withFileOption } from '../cli/given-file.ts';
import { withLostOption } from '../cli/lost-machines.ts';
import { withCluster, withExamples, withOutput, withWait, withYes } from '../cli/options.ts';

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

export function planCommand(): Command {
  const command = new Command('plan')
    .description('show the next steps, their reasons and how disruptive they are; changes nothing')
    .argument('[file]', 'a declaration that is not accepted yet (default: the accepted declaration)')
    .option(
      '--out <plan>',
      'save the plan to a file; apply --plan then runs exactly this plan, or refuses if it is out of date',
    )
    .action(lazyAction(async () => (await import('./plan.ts')).previewPlan));
  return withExamples(withOutput(withCluster(withFileOption(withLostOption(command)))), [
    'cke-client plan cluster.yaml',
    'cke-client plan cluster.yaml --out plan.json',
    'cke-client plan --output json | jq .steps',
  ]);
}
