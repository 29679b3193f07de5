import { Command, Option } from 'commander';
import { lazyAction, lazySessionAction } from '../cli/action.ts';
import { ipAddressArgument } from '../cli/arguments.ts';
import { withConfirm } from '../cli/confirm-cluster-name.ts';
import { withFileOption } from '../cli/given-file.ts';
import { withCluster, withConfig, withExamples, withOutput, withYes, withWait } from '../cli/options.ts';

export function nodesCommand(): Command {
  const command = new Command('nodes')
    .description('list the nodes and their current state; prepare servers for the first apply')
    .action(lazySessionAction(async () => (await import('./nodes.ts')).showNodes));
  command.addCommand(prepareNodesCommand());
  return withExamples(withOutput(withCluster(command)), [
    'cke-client nodes',
    'cke-client nodes --output json | jq -r \'.[] | select(.reachable != "yes").name\'',
  ]);
}

function prepareNodesCommand(): Command {
  const command = new Command('prepare')
    .summary('check servers for Kubernetes prerequisites, and offer to fix them')
    .description(
      `check servers for Kubernetes prerequisites, and offer to fix them; run this before the first apply

The command logs in as the declared user, who must be root or have passwordless sudo.

It supports Debian, Ubuntu and the RHEL family. On other systems it only lists the missing prerequisites.

Finally, it shows the SSH host keys that are missing from cluster.yaml, and adds them if you confirm.`,
    )
    .usage('[options] <file> [nodes...]')
    .argument('[file]', 'cluster.yaml, or - for standard input')
    .argument('[nodes...]', 'names of nodes (default: all declared nodes)')
    .option('--ssh-key <file>', 'private key to log in with, if init has not stored a key in Vault yet')
    .option('--drain', 'also apply fixes that need a drained node, such as another cgroup driver, one node at a time')
    .option('--upgrade-runtime', 'also upgrade containerd 1.x, on one drained node at a time')
    .action(lazyAction(async () => (await import('./nodes-prepare.ts')).prepareServers));
  withYes(command, 'apply the fixes without asking');
  return withExamples(withOutput(withConfig(withFileOption(command))), [
    'cke-client nodes prepare cluster.yaml',
    'cke-client nodes prepare cluster.yaml worker-4 --yes',
    'cke-client nodes prepare cluster.yaml worker-4 --drain',
    'cke-client nodes prepare cluster.yaml worker-4 --upgrade-runtime',
    'cke-client nodes prepare cluster.yaml --output json </dev/null   # only check',
  ]);
}

export function destroyCommand(): Command {
  const command = new Command('destroy')
    .description('stop and remove all components of the cluster on its nodes')
    .option('--purge', "delete etcd's data at once, instead of moving it to a trash directory on each control plane")
    .action(lazySessionAction(async () => (await import('./destroy.ts')).destroy));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the removal has begun' });
  return withExamples(withOutput(withCluster(withConfirm(command))), [
    'cke-client destroy --cluster staging',
    'cke-client destroy --cluster staging --confirm staging --no-wait',
  ]);
}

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
