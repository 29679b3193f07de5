import { Command } from 'commander';
import { withConfig, withExamples } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function webUiCommand(): Command {
  const command = new Command('web-ui')
    .summary("print a link that shows Temporal's Web UI with decrypted data")
    .description(
      "print a link to Temporal's Web UI. Temporal's data is encrypted; the link lets your browser show the data decrypted for 12 hours",
    )
    .action(lazySessionAction(async () => (await import('./web-ui.ts')).printLink));
  return withExamples(withConfig(command), [
    'cke-client web-ui',
    'temporal workflow list --codec-endpoint "$(cke-client web-ui)"',
  ]);
}
