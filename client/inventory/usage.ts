import { Command } from 'commander';
import { fingerprintArgument } from '../cli/arguments.ts';
import { withFileOption } from '../cli/given-file.ts';
import { withCluster, withConfig, withExamples, withOutput } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

/** `cke-client inventory …`: keeps a cluster's nodes in sync with an inventory of machines. */
export function inventoryCommand(): Command {
  const command = new Command('inventory').description('keep a cluster’s nodes in sync with an inventory of machines');
  const commands = [
    setInventoryCommand(),
    planInventoryCommand(),
    runInventoryCommand(),
    showInventoryCommand(),
    pauseInventoryCommand(),
    resumeInventoryCommand(),
  ];
  for (const sub of commands) command.addCommand(sub);
  return withExamples(command, [
    'cke-client inventory plan -f template.yaml',
    'cke-client inventory set template.yaml',
  ]);
}

function setInventoryCommand(): Command {
  const command = new Command('set')
    .description('store a template: a cluster.yaml whose nodes come from an inventory')
    .argument('<template>', 'template.yaml, or - for standard input')
    .action(lazySessionAction(async () => (await import('./inventory.ts')).setTemplate));
  return withExamples(withOutput(withConfig(command)), ['cke-client inventory set template.yaml']);
}

function planInventoryCommand(): Command {
  const command = new Command('plan')
    .description('show which nodes the inventory would add, remove or change; changes nothing')
    .argument('[template]', 'a template that is not stored yet (default: the stored template)')
    .action(lazySessionAction(async () => (await import('./inventory-plan.ts')).planInventory));
  return withExamples(withOutput(withCluster(withFileOption(command))), [
    'cke-client inventory plan -f template.yaml   # a preview, before you run inventory set',
    'cke-client inventory plan',
    'cke-client inventory plan --output json | jq .reasons',
  ]);
}

function runInventoryCommand(): Command {
  const command = new Command('run')
    .description('query the inventory now, and update the cluster’s nodes to match')
    .option(
      '--approve <fingerprint>',
      'also remove the nodes whose removal needs approval; inventory plan shows the fingerprint',
      fingerprintArgument,
    )
    .action(lazySessionAction(async () => (await import('./inventory.ts')).runInventory));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client inventory run',
    'cke-client inventory run --approve 3f9c2a71d04be85c6a10',
  ]);
}

function showInventoryCommand(): Command {
  const command = new Command('show')
    .description('show the source, the schedule and the result of the last run')
    .action(lazySessionAction(async () => (await import('./inventory-show.ts')).showInventory));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client inventory show',
    'cke-client inventory show --output json | jq -r .template   # the stored template',
  ]);
}

function pauseInventoryCommand(): Command {
  const command = new Command('pause')
    .description('stop querying the inventory until you run inventory resume')
    .requiredOption('-r, --reason <text>', 'shown to others while the inventory is paused')
    .action(lazySessionAction(async () => (await import('./inventory-pause.ts')).pauseInventory));
  return withExamples(withOutput(withCluster(command)), ['cke-client inventory pause --reason "rack 7 moves"']);
}

function resumeInventoryCommand(): Command {
  const command = new Command('resume')
    .description('resume querying the inventory')
    .action(lazySessionAction(async () => (await import('./inventory-pause.ts')).resumeInventory));
  return withExamples(withOutput(withCluster(command)), ['cke-client inventory resume']);
}
