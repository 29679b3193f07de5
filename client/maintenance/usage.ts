import { Command, Option } from 'commander';
import { lazySessionAction } from '../cli/action.ts';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import type { Queue } from './machine-queue.ts';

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

export function pauseQueueCommand(queue: Queue, example: string): Command {
  const command = new Command('pause')
    .description(`start no new ${queue}s until you run ${queue} resume`)
    .requiredOption('-r, --reason <text>', `shown to others while ${queue}s are paused`)
    .action(lazySessionAction(async () => (await import('./machine-queue.ts')).pauseQueue(queue)));
  return withExamples(withOutput(withCluster(command)), [`cke-client ${queue} pause --reason "${example}"`]);
}

export function resumeQueueCommand(queue: Queue): Command {
  const command = new Command('resume')
    .description(`allow new ${queue}s to start again`)
    .action(lazySessionAction(async () => (await import('./machine-queue.ts')).resumeQueue(queue)));
  return withExamples(withOutput(withCluster(command)), [`cke-client ${queue} resume`]);
}

/** `cke-client repair`: manages the repair queue. Reconciliation repairs the queued machines with commands from the declaration. */
export function repairCommand(): Command {
  const command = new Command('repair').description(
    'repair machines with the commands in cluster.yaml, a few at a time',
  );
  const subcommands = [
    addCommand(),
    listRepairsCommand(),
    waitForRepairsCommand(),
    cancelRepairsCommand(),
    deleteRepairsCommand(),
    pauseQueueCommand('repair', 'the rack has no power'),
    resumeQueueCommand('repair'),
  ];
  for (const subcommand of subcommands) command.addCommand(subcommand);
  return withExamples(command, ['cke-client repair add worker-1 --operation unreachable', 'cke-client repair list']);
}

function addCommand(): Command {
  const command = new Command('add')
    .description('repair machines; healthy ones are left alone')
    .argument('<machines...>', 'names of nodes, or addresses of machines outside of the cluster')
    .requiredOption('--operation <name>', 'name of a repair operation declared in repair.repair_procedures')
    .option('--machine-type <type>', 'type of the machines; needed when several procedures have this operation')
    .action(lazySessionAction(async () => (await import('./repair.ts')).askForRepairs));
  withWait(command, { byDefault: 'returns', help: 'wait until all repairs are over' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client repair add worker-1 --operation unreachable',
    'cke-client repair add 10.0.0.99 --operation unreachable --machine-type type1 --wait',
  ]);
}

function listRepairsCommand(): Command {
  const command = new Command('list')
    .description('list repairs, including finished ones')
    .action(lazySessionAction(async () => (await import('./repairs.ts')).listRepairs));
  return withExamples(withOutput(withCluster(command)), ['cke-client repair list']);
}

function waitForRepairsCommand(): Command {
  const command = new Command('wait')
    .description('wait until repairs are finished')
    .argument('[machines...]', 'names of nodes, or addresses (default: all unfinished repairs)')
    .action(lazySessionAction(async () => (await import('./repairs.ts')).waitForRepairs));
  return withExamples(withCluster(command), ['cke-client repair wait', 'cke-client repair wait worker-1']);
}

function cancelRepairsCommand(): Command {
  const command = new Command('cancel')
    .description('cancel unfinished repairs; a running repair command is not interrupted')
    .argument('<machines...>', 'names of nodes, or addresses')
    .action(lazySessionAction(async () => (await import('./repairs.ts')).cancelRepairs));
  return withExamples(withOutput(withCluster(command)), ['cke-client repair cancel worker-1']);
}

function deleteRepairsCommand(): Command {
  const command = new Command('delete')
    .description('delete the entries of finished repairs')
    .argument('[machines...]', 'names of nodes, or addresses (default: all finished repairs)')
    .action(lazySessionAction(async () => (await import('./repairs.ts')).deleteRepairs));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client repair delete',
    'cke-client repair delete worker-1',
  ]);
}
