import { Command, Option } from 'commander';
import { adminDefaults } from '../../cluster/certificates/certificate.ts';
import { administratorsGroup } from '../../cluster/declaration/defaults.ts';
import { apiAddressArgument } from '../cli/arguments.ts';
import { kubeconfigLifetimeHours, withCluster, withExamples } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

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
