import { Command, InvalidArgumentError, Option } from 'commander';
import { lazyAction, lazySessionAction } from '../cli/action.ts';
import { networkArgument } from '../cli/arguments.ts';
import { vaultTokenNote, withConfig, withExamples, withOutput, withCluster, withYes } from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';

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

export function doctorCommand(): Command {
  const command = new Command('doctor')
    .description('check everything that the manager needs, and suggest a fix for each problem')
    .action(lazyAction(async () => (await import('./doctor.ts')).runDoctor));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client doctor',
    'cke-client doctor --output json | jq \'.[] | select(.state == "bad")\'',
  ]);
}

/** `cke-client vault …`: the manager's own access to Vault. */
export function vaultCommand(): Command {
  const command = new Command('vault')
    .description("manage the manager's own access to Vault")
    .addCommand(rotateSecretIdCommand())
    .addCommand(revokeAccessCommand())
    .addCommand(rotatePayloadKeyCommand());
  return withExamples(command, ['cke-client vault rotate-secret-id --cluster prod']);
}

function rotateSecretIdCommand(): Command {
  const command = new Command('rotate-secret-id')
    .description('replace the secret-id of this machine, and destroy the old one')
    .action(lazySessionAction(async () => (await import('./vault.ts')).rotateSecretId));
  return withExamples(withCluster(command), ['cke-client vault rotate-secret-id --cluster prod']);
}

function revokeAccessCommand(): Command {
  const command = new Command('revoke-access')
    .summary("revoke all logins of the Temporal worker's AppRole")
    .description(
      `revoke every secret-id and every token of the Temporal worker's AppRole, and give this machine a new secret-id

Use this command if a secret-id may have been stolen. The thief may have created more secret-ids, which rotate-secret-id does not revoke.

${vaultTokenNote}`,
    )
    .action(lazySessionAction(async () => (await import('../access/vault-revoke-access.ts')).revokeAccess));
  command.option(
    '--login <person>',
    "revoke only this person's logins; applies to all clusters unless --cluster is given",
  );
  withYes(command, 'do not ask before revoking the logins');
  return withExamples(withCluster(withVaultToken(command)), [
    'cke-client vault revoke-access --cluster prod',
    'cke-client vault revoke-access --login alice --vault-token-stdin < ~/.vault-token',
  ]);
}

function rotatePayloadKeyCommand(): Command {
  const command = new Command('rotate-payload-key')
    .summary('encrypt payloads for Temporal with a new key')
    .description(
      `encrypt payloads for Temporal with a new key; old keys are kept, to decrypt old payloads\n\n${vaultTokenNote}`,
    )
    .action(lazySessionAction(async () => (await import('./vault.ts')).runPayloadKeyRotation));
  return withExamples(withConfig(withVaultToken(command)), ['cke-client vault rotate-payload-key']);
}

export function webUiCommand(): Command {
  const command = new Command('web-ui')
    .summary("print a link that shows Temporal's Web UI with decrypted data")
    .description(
      "print a link to Temporal's Web UI. Temporal's data is encrypted; the link lets your browser show the data decrypted for 12 hours",
    )
    .action(lazySessionAction(async () => (await import('./web-ui.ts')).printLink));
  return withExamples(withConfig(command), [
    'cke-client web-ui',
    'temporal workflow list --codec-endpoint "$(cke-client web-ui)"',
  ]);
}
