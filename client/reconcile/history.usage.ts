import { Command, Option } from 'commander';
import { parsePositiveInteger, withCluster, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function historyCommand(): Command {
  const command = new Command('history')
    .description('list finished operations, oldest first')
    .addOption(
      new Option('-n, --limit <number>', 'number of operations to list').argParser(parsePositiveInteger).default(20),
    )
    .option('-s, --steps', 'also show every step and its reason')
    .action(lazySessionAction(async () => (await import('./history.ts')).showHistory));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client history',
    'cke-client history --limit 3 --steps',
    "cke-client history --output json | jq '.[-1].report.done'",
  ]);
}
