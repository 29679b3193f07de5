import { Command, Option } from 'commander';
import { ipAddressArgument } from '../cli/arguments.ts';
import { withCluster, withExamples, withOutput, withWait, withYes } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

export function replaceCommand(): Command {
  const command = new Command('replace')
    .description('replace a node, dead or alive, with another machine')
    .argument('<old>', 'name of the node to replace')
    .requiredOption('--with <address>', 'IP address of the new machine', ipAddressArgument)
    .option('--hostname <name>', 'Kubernetes node name of the new machine (default: its address)')
    .option('--ssh-user <name>', 'SSH user of the new machine (default: the old node’s user)')
    .addOption(new Option('--user <name>', 'former name of --ssh-user').hideHelp())
    .action(lazySessionAction(async () => (await import('./replace.ts')).replace));
  withYes(command, 'do not ask about the host key of a new control plane');
  withWait(command, { byDefault: 'waits', help: 'return as soon as the declaration has the new node' });
  return withExamples(withOutput(withCluster(command)), ['cke-client replace cp-2 --with 10.0.0.17 --hostname cp-7']);
}
