import { Command } from 'commander';
import { withExamples, withOutput } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function contextsCommand(): Command {
  const command = new Command('contexts')
    .description('list the managers that you have logged in to, and choose one')
    .action(lazyAction(async () => (await import('./contexts.ts')).showContexts))
    .addCommand(useCommand())
    .addCommand(removeCommand());
  return withExamples(withOutput(command), ['cke-client contexts', 'cke-client contexts use staging']);
}

function useCommand(): Command {
  const command = new Command('use')
    .description('send all later commands to this manager')
    .argument('<name>', 'a name from the output of contexts')
    .action(lazyAction(async () => (await import('./contexts.ts')).chooseContext));
  return withExamples(command, ['cke-client contexts use staging']);
}

function removeCommand(): Command {
  const command = new Command('remove')
    .description('delete a saved login, including its certificate and key')
    .argument('<name>', 'a name from the output of contexts')
    .action(lazyAction(async () => (await import('./contexts.ts')).forgetContext));
  return withExamples(command, ['cke-client contexts remove staging']);
}
