import { Argument, Command } from 'commander';
import { shells } from './shells.ts';
import { withExamples } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function completionCommand(): Command {
  const command = new Command('completion')
    .description('print a shell completion script for commands and flags')
    .addArgument(new Argument('<shell>', 'the shell to print the script for').choices(shells))
    .action(lazyAction(async () => (await import('./completion.ts')).printCompletion));
  return withExamples(command, [
    'source <(cke-client completion bash)   # in ~/.bashrc',
    'source <(cke-client completion zsh)   # in ~/.zshrc, after compinit',
    'cke-client completion fish > ~/.config/fish/completions/cke-client.fish',
  ]);
}
