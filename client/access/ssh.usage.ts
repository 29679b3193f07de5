import { Command } from 'commander';
import { hostKeyArgument } from '../cli/arguments.ts';
import { vaultTokenNote, withCluster, withExamples, withOutput } from '../cli/options.ts';
import { withVaultToken } from '../session/vault-token.ts';
import { lazySessionAction } from '../cli/action.ts';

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
