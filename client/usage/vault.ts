import { Command } from 'commander';
import { tokenNote, withCluster, withConfig, withExamples, withYes } from '../options.ts';
import { withVaultToken } from '../vault-token.ts';
import { callsManager } from './action.ts';

/** `cke-client vault …`: the manager's own access to Vault. */
export function vaultCommand(): Command {
  const command = new Command('vault')
    .description("the manager's own access to Vault")
    .addCommand(rotateSecretIdCommand())
    .addCommand(revokeAccessCommand())
    .addCommand(rotatePayloadKeyCommand());
  return withExamples(command, ['cke-client vault rotate-secret-id --cluster prod']);
}

function rotateSecretIdCommand(): Command {
  const command = new Command('rotate-secret-id')
    .description('replace the secret-id of this machine, and destroy the old one')
    .action(callsManager(async () => (await import('../commands/vault.ts')).rotateSecretId));
  return withExamples(withCluster(command), ['cke-client vault rotate-secret-id --cluster prod']);
}

function revokeAccessCommand(): Command {
  const command = new Command('revoke-access')
    .summary("end every login with the worker's AppRole")
    .description(
      `end every secret-id and every token of the worker's AppRole, and give this machine a new secret-id

Use it when somebody may have copied a secret-id: they may have created more secret-ids with it, and rotate-secret-id does not end those. ${tokenNote}`,
    )
    .action(callsManager(async () => (await import('../commands/vault-revoke-access.ts')).revokeAccess));
  command.option('--login <person>', "end only this person's logins, for every cluster unless --cluster names one");
  withYes(command, 'do not ask before the logins are ended');
  return withExamples(withCluster(withVaultToken(command)), [
    'cke-client vault revoke-access --cluster prod',
    'cke-client vault revoke-access --login alice --vault-token-stdin < ~/.vault-token',
  ]);
}

function rotatePayloadKeyCommand(): Command {
  const command = new Command('rotate-payload-key')
    .summary('encrypt payloads for Temporal with a new key')
    .description(
      `encrypt payloads for Temporal with a new key; old keys are kept, to decrypt old payloads\n\n${tokenNote}`,
    )
    .action(callsManager(async () => (await import('../commands/vault.ts')).rotatePayloadKeyOf));
  return withExamples(withConfig(withVaultToken(command)), ['cke-client vault rotate-payload-key']);
}
