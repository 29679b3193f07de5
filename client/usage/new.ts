import { Command, InvalidArgumentError } from 'commander';
import { shellWord } from '../../cluster/node-needs/lack.ts';
import { withFile } from '../given-file.ts';
import { withExamples, withYes } from '../options.ts';
import { calls } from './action.ts';

export function newCommand(): Command {
  const command = new Command('new')
    .summary('write a commented cluster.yaml for a new cluster')
    .description(
      `write a commented cluster.yaml for a new cluster; prompts for values not given as flags

It also shows the SSH host keys of the servers, and writes them into the file after a yes.`,
    )
    .argument('[file]', 'file to write, or - for standard output (default: cluster.yaml)')
    .option('--name <name>', 'name of the cluster')
    .option('--control-planes <address...>', 'IP addresses of the control planes: 1, 3, 5 or 7', addAddresses)
    .option('--workers <address...>', 'IP addresses of the other nodes', addAddresses)
    .option('--ssh-user <name>', 'who logs in to them by SSH')
    .option('--no-host-keys', 'do not ask the servers for their SSH host keys')
    .action(calls(async () => (await import('../commands/new.ts')).writeDeclaration));
  withYes(command, 'trust the SSH host keys that the servers show now, without a question');
  return withExamples(withFile(command), [
    'cke-client new',
    'cke-client new prod.yaml --name prod --control-planes 10.0.0.11 10.0.0.12 10.0.0.13 --workers 10.0.0.21 --ssh-user cke',
  ]);
}

/** Splits a list of addresses that are separated by commas or whitespace. */
export const addressesIn = (text: string): string[] => text.split(/[\s,]+/u).filter((one) => one !== '');

/** Refuses a file name among the addresses: a list flag takes all words up to the next flag, including a file name that follows it. */
function addAddresses(text: string, before: string[] = []): string[] {
  if (/\.ya?ml$/u.test(text))
    throw new InvalidArgumentError(
      `put the file before the lists: cke-client new ${shellWord(text)} --control-planes 10.0.0.11`,
    );
  return [...before, ...addressesIn(text)];
}
