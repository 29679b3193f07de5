import { Command, InvalidArgumentError, Option } from 'commander';
import { personRoles } from '../../activities/vault/person-roles.ts';
import { durationHours, tokenNote, withConfig, withExamples } from '../options.ts';
import { withVaultToken } from '../vault-token.ts';
import { calls } from './action.ts';

/** The longest lifetime of a login that Vault allows, in days. */
const longestDays = 30;

export function loginFileCommand(): Command {
  const command = new Command('login-file')
    .summary('on the manager: let somebody use it from another machine')
    .description(
      `print a file for cke-client login, which lets somebody use this manager from another machine

It holds a certificate and logins to Vault that are made for it, and ends by itself. Whoever has the file may do what the
role allows: without --role, that is everything. ${tokenNote}`,
    )
    .argument('<person>', 'name of the person, for the certificate')
    .addOption(new Option('--role <role>', 'what the person may do (default: administrator)').choices(personRoles))
    .option('--ssh <user@host>', 'how the other machine reaches the manager by ssh, when its ports are closed')
    .option('--address <host>', 'host of the manager’s servers for the other machine (default: as in the settings)')
    .option('--name <context>', 'context name of the manager on the other machine (default: the manager’s host name)')
    .addOption(
      new Option('--ttl <duration>', 'how long it lasts, in whole days')
        .argParser(wholeDays)
        .default(longestDays, `${longestDays}d`),
    )
    .option('--ca <directory>', "the manager's own CA: ca.crt and ca.key", '/ca')
    .option('--people <settings>', 'a settings file with ports for people alone, where everybody needs a role')
    .action(calls(async () => (await import('../commands/login-file.ts')).printLoginFile));
  return withExamples(withVaultToken(withConfig(command)), [
    'echo "$token" | docker compose run --rm -T login-file alice --ssh alice@manager.example.com --vault-token-stdin > login.cke',
    'cke-client login-file alice --ca /etc/cke/ca --ttl 7d > login.cke',
    'cke-client login-file bob --role viewer > login.cke',
  ]);
}

function wholeDays(text: string): number {
  const days = durationHours(text) / 24;
  if (Number.isInteger(days) && days <= longestDays) return days;
  throw new InvalidArgumentError(`want whole days, ${longestDays}d at most.`);
}
