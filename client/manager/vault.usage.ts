import { Command } from 'commander';
import { vaultTokenNote, withCluster, withConfig, withExamples, withYes } from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';
import { lazySessionAction } from '../cli/action.ts';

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
