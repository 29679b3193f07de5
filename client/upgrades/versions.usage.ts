import { Command } from 'commander';
import { withExamples, withOutput } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function versionsCommand(): Command {
  const command = new Command('versions')
    .description('list the Kubernetes versions with their end-of-support dates and node requirements; works offline')
    .action(lazyAction(async () => (await import('./versions.ts')).showVersions));
  return withExamples(withOutput(command), [
    'cke-client versions',
    "cke-client versions --output json | jq -r '.[] | select(.daysLeft > 60).tested'",
  ]);
}
