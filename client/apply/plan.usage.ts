import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withLostOption } from '../cli/lost-machines.ts';
import { withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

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
