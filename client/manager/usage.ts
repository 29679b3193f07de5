import { Command, InvalidArgumentError, Option } from 'commander';
import { networkArgument } from '../cli/arguments.ts';
import { vaultTokenNote, withConfig, withExamples, withOutput } from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';
import { lazyAction } from '../cli/action.ts';

export function initCommand(): Command {
  const command = new Command('init')
    .summary("prepare Vault, Temporal and the Temporal worker's credentials for a cluster")
    .description(
      `prepare Vault, Temporal and the Temporal worker's credentials for a cluster; safe to run again\n\n${vaultTokenNote}`,
    )
    .argument('<name>', 'name of the cluster, as in its declaration')
    .option('--ssh-key <file>', "private key for the nodes' SSH login (default: the stored key, or a new one)")
    .addOption(
      new Option('--ssh-key-for <address=file>', 'private key for the SSH login to one node; may be repeated')
        .argParser(collectKeys)
        .default({}, 'none'),
    )
    .addOption(
      new Option(
        '--kms-from <cidr>',
        'prepare Vault for the kms encryption provider, and let the KMS plugin log in from this control-plane network; may be repeated',
      )
        .argParser(collectNetworks)
        .default([], 'none'),
    )
    .addOption(
      new Option(
        '--bound-cidr <cidr>',
        'let the manager log in to Vault only from this network; may be repeated; if omitted, the current setting is kept',
      )
        .argParser(collectNetworks)
        .default([], 'none'),
    )
    .option(
      '--import-cke <file>',
      'take over a cluster from Cybozu’s CKE, with its CAs in this Vault; not supported yet: the command fails and changes nothing',
    )
    .action(lazyAction(async () => (await import('./init.ts')).init));
  return withExamples(withOutput(withConfig(withVaultToken(command))), [
    'cke-client init prod',
    'cke-client init prod --vault-token-stdin < ~/.vault-token',
    'cke-client init prod --ssh-key ./nodes-key --ssh-key-for 10.0.0.14=./special-key',
    'cke-client init prod --kms-from 10.0.0.0/28',
    'cke-client init prod --bound-cidr 10.0.0.5/32',
  ]);
}

const collectNetworks = (text: string, before: string[]): string[] => [...before, networkArgument(text)];

function collectKeys(text: string, before: Record<string, string>): Record<string, string> {
  const [address, file, ...rest] = text.split('=');
  if (address === undefined || file === undefined || address === '' || file === '' || rest.length > 0)
    throw new InvalidArgumentError('want ADDRESS=FILE, e.g. 10.0.0.14=./special-key.');
  return { ...before, [address]: file };
}
