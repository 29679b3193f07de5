import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withCluster, withConfig, withExamples, withOutput, withYes } from '../cli/options.ts';
import { lazyAction, lazySessionAction } from '../cli/action.ts';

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
