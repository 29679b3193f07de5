import { Command } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';
import { pauseQueueCommand, resumeQueueCommand } from './machine-queue.usage.ts';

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
