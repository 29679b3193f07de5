import { Argument, Command, Option } from 'commander';
import { rotatables } from '../../cluster/certificates/trust.ts';
import { withScopeOptions } from './certificate-scope.ts';
import { withCluster, withExamples, withOutput, withWait, withYes } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

/** `cke-client certificates …`: certificates and CAs. Renewals happen automatically. */
export function certificatesCommand(): Command {
  const command = new Command('certificates').description('list, check and rotate certificates; rotate CAs');
  const subs = [listCertificatesCommand(), checkCertificatesCommand(), rotateCertificatesCommand(), rotateCaCommand()];
  for (const sub of subs) command.addCommand(sub);
  return withExamples(command, ['cke-client certificates list', 'cke-client certificates rotate-ca kubernetes']);
}

function listCertificatesCommand(): Command {
  const command = new Command('list')
    .description('list the certificates on the nodes, with their expiry and renewal times')
    .action(lazySessionAction(async () => (await import('./certificates-list.ts')).listCertificates));
  return withExamples(withOutput(withCluster(withScopeOptions(command))), [
    'cke-client certificates list',
    'cke-client certificates list --kind kubelet --node worker-1',
    'cke-client certificates list --output json | jq -r \'.certificates[] | select(.state != "fresh").node\'',
  ]);
}

function checkCertificatesCommand(): Command {
  const command = new Command('check')
    .description('compare certificates, keys and other files on the nodes with what was installed')
    .addOption(new Option('--node <name>', 'only on this node'))
    .action(lazySessionAction(async () => (await import('./certificates-list.ts')).checkCertificates));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client certificates check',
    'cke-client certificates check --node cp-1 && echo ok || cke-client reconcile --wait',
  ]);
}

function rotateCertificatesCommand(): Command {
  const command = new Command('rotate')
    .description(
      'reissue all certificates, or only those of one kind or one node; certificates that are installed together are reissued together',
    )
    .action(lazySessionAction(async () => (await import('./certificates-rotate.ts')).rotateCertificates));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the renewal is requested' });
  return withExamples(withOutput(withCluster(withScopeOptions(command))), [
    'cke-client certificates rotate',
    'cke-client certificates rotate --kind apiserver',
    'cke-client certificates rotate --node worker-1   # the node’s disk was exposed',
  ]);
}

function rotateCaCommand(): Command {
  const command = new Command('rotate-ca')
    .description('replace a CA, or the key that signs tokens, without an outage')
    .addArgument(new Argument('<name>', 'the CA or key to rotate').choices(rotatables))
    .option('--rollback', 'roll a rotation back; possible until the removal of the old CA begins')
    .addOption(
      new Option('--without <node>', 'do not wait for this node; may be repeated').argParser(collect).default([]),
    )
    .option('--restart-pods', 'restart the workloads whose pods trust only the old CA')
    .option('--leave-pods', 'do not wait for pods that trust only the old CA')
    .action(lazySessionAction(async () => (await import('./rotate-ca.ts')).rotateCa));
  withYes(command, 'skip the confirmation prompt; does not replace a required approval by another person');
  withWait(command, {
    byDefault: 'waits',
    help: 'return as soon as the rotation has begun or reports why it is waiting',
  });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client certificates rotate-ca etcd-peer',
    'cke-client certificates rotate-ca server --no-wait',
    'cke-client certificates rotate-ca kubernetes --restart-pods',
    'cke-client certificates rotate-ca kubernetes --rollback',
    'cke-client certificates rotate-ca kubernetes --without worker-7   # during a rotation',
  ]);
}

function collect(node: string, before: string[]): string[] {
  return [...before, node];
}
