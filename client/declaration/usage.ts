import { Command, InvalidArgumentError } from 'commander';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import { lazyAction } from '../cli/action.ts';
import { addressesIn } from '../cli/arguments.ts';
import { withFileOption } from '../cli/given-file.ts';
import { withExamples, withYes, withOutput } from '../cli/options.ts';

export function newCommand(): Command {
  const command = new Command('new')
    .summary('write a commented cluster.yaml for a new cluster')
    .description(
      `write a commented cluster.yaml for a new cluster; prompts for values not given as flags

The command also shows the SSH host keys of the servers, and writes the keys into the file if you confirm.`,
    )
    .argument('[file]', 'file to write, or - for standard output (default: cluster.yaml)')
    .option('--name <name>', 'name of the cluster')
    .option('--control-planes <address...>', 'IP addresses of the control planes: 1, 3, 5 or 7', addAddresses)
    .option('--workers <address...>', 'IP addresses of the other nodes', addAddresses)
    .option('--ssh-user <name>', 'user for the SSH login to the nodes')
    .option('--no-host-keys', 'do not ask the servers for their SSH host keys')
    .action(lazyAction(async () => (await import('./new.ts')).writeDeclaration));
  withYes(command, 'trust the SSH host keys that the servers present now, without asking');
  return withExamples(withFileOption(command), [
    'cke-client new',
    'cke-client new prod.yaml --name prod --control-planes 10.0.0.11 10.0.0.12 10.0.0.13 --workers 10.0.0.21 --ssh-user cke',
  ]);
}

/** Collects addresses and refuses a file name. A list flag consumes all words up to the next flag, so it can swallow the file argument. */
function addAddresses(text: string, before: string[] = []): string[] {
  if (/\.ya?ml$/u.test(text))
    throw new InvalidArgumentError(
      `put the file before the lists: cke-client new ${shellWord(text)} --control-planes 10.0.0.11`,
    );
  return [...before, ...addressesIn(text)];
}

export function validateCommand(): Command {
  const command = new Command('validate')
    .description('check a declaration and report all problems at once; needs no server')
    .usage('[options] <file>')
    .argument('[file]', 'cluster.yaml, or - for standard input')
    .action(lazyAction(async () => (await import('./validate.ts')).validate));
  return withExamples(withOutput(withFileOption(command)), [
    'cke-client validate cluster.yaml',
    'cke-client validate cluster.yaml --output json',
    'cke-client validate cluster.yaml --output yaml   # every default filled in; the output is valid input',
  ]);
}
