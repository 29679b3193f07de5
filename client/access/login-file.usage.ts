import { Command, InvalidArgumentError, Option } from 'commander';
import { personRoles } from '../../activities/access/vault/person-roles.ts';
import { durationHours, vaultTokenNote, withConfig, withExamples } from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';
import { lazyAction } from '../cli/action.ts';

/** The longest lifetime of a login that Vault allows, in days. */
const maxTtlDays = 30;

export function loginFileCommand(): Command {
  const command = new Command('login-file')
    .summary('on the manager: give a person access from another machine')
    .description(
      `print a file for cke-client login, which lets somebody use this manager from another machine

The file contains a new certificate and new Vault credentials, which expire after --ttl. Anyone who has the file has the
permissions of its role. Without --role, the file grants all permissions. ${vaultTokenNote}`,
    )
    .argument('<person>', 'name of the person, for the certificate')
    .addOption(new Option('--role <role>', 'what the person may do (default: administrator)').choices(personRoles))
    .option(
      '--ssh <user@host>',
      'SSH login through which the other machine reaches the manager, if the manager’s ports are closed',
    )
    .option(
      '--address <host>',
      'host at which the other machine reaches the manager’s servers (default: as in the settings)',
    )
    .option('--name <context>', 'context name of the manager on the other machine (default: the manager’s host name)')
    .addOption(
      new Option('--ttl <duration>', 'how long the login is valid, in whole days')
        .argParser(wholeDays)
        .default(maxTtlDays, `${maxTtlDays}d`),
    )
    .option('--ca <directory>', "directory with ca.crt and ca.key of the manager's own CA", '/ca')
    .option(
      '--people <settings>',
      'settings file with the addresses at which people reach the manager; the login file gets these addresses, which accept only logins that have a role',
    )
    .action(lazyAction(async () => (await import('./make-login-file.ts')).printLoginFile));
  return withExamples(withVaultToken(withConfig(command)), [
    'echo "$token" | docker compose run --rm -T login-file alice --ssh alice@manager.example.com --vault-token-stdin > login.cke',
    'cke-client login-file alice --ca /etc/cke/ca --ttl 7d > login.cke',
    'cke-client login-file bob --role viewer > login.cke',
  ]);
}

function wholeDays(text: string): number {
  const days = durationHours(text) / 24;
  if (Number.isInteger(days) && days <= maxTtlDays) return days;
  throw new InvalidArgumentError(`want whole days, ${maxTtlDays}d at most.`);
}
