import { Command, Option, InvalidArgumentError } from 'commander';
import { personRoles } from '../../activities/access/vault/person-roles.ts';
import { adminDefaults } from '../../cluster/certificates/certificate.ts';
import { administratorsGroup } from '../../cluster/declaration/defaults.ts';
import { lazyAction, lazySessionAction } from '../cli/action.ts';
import { apiAddressArgument, hostKeyArgument } from '../cli/arguments.ts';
import { withFileOption } from '../cli/given-file.ts';
import {
  withExamples,
  withOutput,
  kubeconfigLifetimeHours,
  withCluster,
  durationHours,
  vaultTokenNote,
  withConfig,
} from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';

export function loginCommand(): Command {
  const command = new Command('login')
    .summary('log in to a remote manager')
    .description(
      `log in to a remote manager, with a login file that was created on that manager

The login is saved in ~/.config/cke-client. --config and CKE_CONFIG take precedence over the saved login.`,
    )
    .usage('[options] <file>')
    .argument('[file]', 'the output of login-file on the manager, or - for standard input')
    .action(lazyAction(async () => (await import('./login.ts')).login));
  return withExamples(withFileOption(command), [
    'cke-client login login.cke',
    'echo "$token" | ssh manager "cd cke && docker compose run --rm -T login-file alice --ssh manager --vault-token-stdin" | cke-client login -',
  ]);
}

export function contextsCommand(): Command {
  const command = new Command('contexts')
    .description('list the managers that you have logged in to, and choose one')
    .action(lazyAction(async () => (await import('./contexts.ts')).showContexts))
    .addCommand(useCommand())
    .addCommand(removeCommand());
  return withExamples(withOutput(command), ['cke-client contexts', 'cke-client contexts use staging']);
}

function useCommand(): Command {
  const command = new Command('use')
    .description('send all later commands to this manager')
    .argument('<name>', 'a name from the output of contexts')
    .action(lazyAction(async () => (await import('./contexts.ts')).chooseContext));
  return withExamples(command, ['cke-client contexts use staging']);
}

function removeCommand(): Command {
  const command = new Command('remove')
    .description('delete a saved login, including its certificate and key')
    .argument('<name>', 'a name from the output of contexts')
    .action(lazyAction(async () => (await import('./contexts.ts')).forgetContext));
  return withExamples(command, ['cke-client contexts remove staging']);
}

export function kubeconfigCommand(): Command {
  const command = new Command('kubeconfig')
    .description('print a kubeconfig with a short-lived administrator certificate')
    .option('--user <name>', 'user name that the API server sees', adminDefaults.user)
    .addOption(
      new Option(
        '--group <name>',
        `group of the user; may be repeated (default: ${administratorsGroup}, or system:masters if cluster.yaml has "defaults: 1")`,
      ).argParser(collect),
    )
    .addOption(
      new Option('--ttl <duration>', 'how long the certificate is valid, 48h at most')
        .argParser(kubeconfigLifetimeHours)
        .default(adminDefaults.ttlHours, '2h'),
    )
    .option('--server <url>', 'address of the API server (default: the first control plane)', apiAddressArgument)
    .action(lazySessionAction(async () => (await import('./kubeconfig.ts')).issueKubeconfig));
  return withExamples(withCluster(command), [
    'umask 077; cke-client kubeconfig > admin.kubeconfig',
    'kubectl --kubeconfig <(cke-client kubeconfig) get nodes',
    'cke-client kubeconfig --user alice --group viewers --ttl 8h --server https://k8s.example.com:6443',
  ]);
}

const collect = (group: string, before?: string[]): string[] => [...(before ?? []), group];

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

/** `cke-client ssh …`: the SSH login to the nodes. */
export function sshCommand(): Command {
  const command = new Command('ssh').description('manage the SSH login key and the host keys of the nodes');
  for (const sub of [rotateSshKeyCommand(), acceptHostKeyCommand()]) command.addCommand(sub);
  return withExamples(command, ['cke-client ssh rotate-key']);
}

function rotateSshKeyCommand(): Command {
  const command = new Command('rotate-key')
    .summary('replace the SSH key that logs in to the nodes')
    .description(
      `replace the SSH key that logs in to the nodes: add a new key, test it, switch to it, and remove the old key\n\n${vaultTokenNote}`,
    )
    .action(lazySessionAction(async () => (await import('./ssh-rotate-key.ts')).runSshKeyRotation));
  return withExamples(withOutput(withCluster(withVaultToken(command))), [
    'cke-client ssh rotate-key',
    'cke-client ssh rotate-key --vault-token-stdin < ~/.vault-token',
  ]);
}

function acceptHostKeyCommand(): Command {
  const command = new Command('accept-host-key')
    .description('accept the new host key of a node that was reinstalled')
    .argument('<node>', 'name of the node')
    .argument('<key>', 'the node’s new host key: SHA256:…, or a public key line in quotes', hostKeyArgument)
    .action(lazySessionAction(async () => (await import('./ssh-accept-host-key.ts')).acceptHostKey));
  return withExamples(withOutput(withCluster(command)), [
    'ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub   # on the console of the node',
    'cke-client ssh accept-host-key worker-3 SHA256:n4VJq0mNQ7oMHNM9P3pYj2sVxQdIuT1kR8wA6bCzLfE',
  ]);
}
