import { Command } from 'commander';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

/** `cke-client secrets …`: how Secrets are encrypted in etcd. */
export function secretsCommand(): Command {
  const command = new Command('secrets').description('manage the encryption of Secrets in etcd');
  command.addCommand(rotateKeyCommand());
  command.addCommand(secretsStatusCommand());
  return withExamples(command, ['cke-client secrets status', 'cke-client secrets rotate-key']);
}

function rotateKeyCommand(): Command {
  const command = new Command('rotate-key')
    .description(
      're-encrypt Secrets with a new key, or switch to the declared provider; Secrets stay readable throughout',
    )
    .action(lazySessionAction(async () => (await import('./secrets.ts')).rotateKey));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the rotation has begun' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client secrets rotate-key',
    'cke-client secrets rotate-key --no-wait && cke-client secrets status',
  ]);
}

function secretsStatusCommand(): Command {
  const command = new Command('status')
    .description('show which key encrypts Secrets, and the progress of a rotation')
    .action(lazySessionAction(async () => (await import('./secrets.ts')).showEncryption));
  return withExamples(withOutput(withCluster(command)), ['cke-client secrets status --output json']);
}
