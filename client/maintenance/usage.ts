import { Command, Option } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';
import { pauseQueueCommand, resumeQueueCommand } from './machine-queue.usage.ts';

export function rebootCommand(): Command {
  const command = new Command('reboot')
    .description('drain and reboot nodes, a few at a time')
    .argument('[nodes...]', 'names of nodes')
    .option('--all', 'all nodes of the cluster')
    .addOption(new Option('--role <role>', 'only nodes with this role').choices(['worker', 'control-plane']))
    .option('-l, --selector <key=value,…>', 'only nodes with these labels in the declaration', labelsOf)
    .action(lazySessionAction(async () => (await import('./reboot.ts')).askForReboots));
  const subcommands = [
    listRebootsCommand(),
    waitForRebootsCommand(),
    cancelRebootsCommand(),
    pauseQueueCommand('reboot', 'backups run'),
    resumeQueueCommand('reboot'),
  ];
  for (const subcommand of subcommands) command.addCommand(subcommand);
  withWait(command, { byDefault: 'returns', help: 'wait until all the nodes are back' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client reboot worker-1 worker-2 --wait',
    'cke-client reboot --all --role worker',
    'cke-client reboot --all --selector topology.kubernetes.io/zone=rack1',
  ]);
}

function listRebootsCommand(): Command {
  const command = new Command('list')
    .description('list the nodes in the reboot queue, the oldest request first')
    .action(lazySessionAction(async () => (await import('./reboots.ts')).listReboots));
  return withExamples(withOutput(withCluster(command)), ['cke-client reboot list']);
}

function waitForRebootsCommand(): Command {
  const command = new Command('wait')
    .description('wait until nodes are rebooted')
    .argument('[nodes...]', 'names of nodes (default: all in the queue)')
    .action(lazySessionAction(async () => (await import('./reboots.ts')).waitForReboots));
  return withExamples(withCluster(command), ['cke-client reboot wait', 'cke-client reboot wait worker-1']);
}

function cancelRebootsCommand(): Command {
  const command = new Command('cancel')
    .description('take nodes out of the reboot queue')
    .argument('<nodes...>', 'names of nodes')
    .action(lazySessionAction(async () => (await import('./reboots.ts')).cancelReboots));
  return withExamples(withOutput(withCluster(command)), ['cke-client reboot cancel worker-1']);
}

function labelsOf(text: string): Record<string, string> {
  const pairs = text.split(',').map((pair) => pair.split('='));
  return Object.fromEntries(pairs.map(([key = '', value = '']) => [key.trim(), value.trim()]));
}
