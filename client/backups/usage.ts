import { Command, Option } from 'commander';
import { snapshotArgument } from '../cli/arguments.ts';
import { withLostOption } from '../cli/lost-machines.ts';
import { durationHours, withCluster, withDryRun, withExamples, withOutput, withWait, withYes } from '../cli/options.ts';
import { withConfirm } from '../cli/confirm-cluster-name.ts';
import { lazySessionAction } from '../cli/action.ts';

/** `cke-client etcd …`: backups of a cluster's etcd, and access to it for people and applications. */
export function etcdCommand(): Command {
  const command = new Command('etcd').description("back up and restore a cluster's etcd, and grant access to it");
  const user = new Command('user').description(
    'manage etcd users for applications, which authenticate with a certificate',
  );
  withExamples(user.addCommand(addEtcdUserCommand()), [
    'umask 077; cke-client etcd user add backup --prefix /backup/ > backup.json',
  ]);
  const snapshots = [etcdBackupCommand(), etcdBackupsCommand(), etcdDrillCommand(), etcdRestoreCommand()];
  const commands = [...snapshots, etcdRecoverCommand(), user, etcdRootCertCommand()];
  for (const sub of commands) command.addCommand(sub);
  return withExamples(command, ['cke-client etcd backup', 'cke-client etcd backups']);
}

function etcdBackupCommand(): Command {
  const command = new Command('backup')
    .description('take a snapshot of etcd now, verify it, and store it in the declared location')
    .action(lazySessionAction(async () => (await import('./etcd-backups.ts')).backUpEtcd));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the backup has begun' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client etcd backup',
    'cke-client etcd backup --no-wait',
    "cke-client etcd backup --output json | jq -r '.backup.place'",
  ]);
}

function etcdBackupsCommand(): Command {
  const command = new Command('backups')
    .description('list the stored etcd snapshots, newest first')
    .action(lazySessionAction(async () => (await import('./etcd-backups.ts')).listBackups));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client etcd backups',
    "cke-client etcd backups --output json | jq -r '.kept[0].place'",
  ]);
}

function etcdDrillCommand(): Command {
  const command = new Command('drill')
    .description(
      'restore the newest snapshot into a temporary etcd on the manager, and compare its keys with the cluster’s',
    )
    .action(lazySessionAction(async () => (await import('./etcd-backups.ts')).drillRestore));
  return withExamples(withOutput(withCluster(command)), ['cke-client etcd drill']);
}

function etcdRestoreCommand(): Command {
  const command = new Command('restore')
    .description('restore etcd from a snapshot; use only if etcd has permanently lost its quorum')
    .argument(
      '<snapshot>',
      'a location listed by cke-client etcd backups: machine:/path on a Temporal worker, or s3://bucket/key',
      snapshotArgument,
    )
    .option('--accept-loss', 'accept that everything written after the snapshot is lost')
    .action(lazySessionAction(async () => (await import('./etcd-restore.ts')).restoreEtcd));
  withWait(command, { byDefault: 'waits', help: 'return as soon as the request is recorded' });
  return withExamples(withOutput(withCluster(withConfirm(withDryRun(withLostOption(command))))), [
    'cke-client etcd backups',
    'cke-client etcd restore s3://backups/prod/2026-01-01T00-00-00-000Z-revision-4711.db --dry-run',
    'cke-client etcd restore bastion:/var/lib/cke/snapshots/prod/2026-01-01T00-00-00-000Z-revision-4711.db --accept-loss',
    'cke-client etcd restore s3://backups/prod/2026-01-01T00-00-00-000Z-revision-4711.db --accept-loss',
  ]);
}

function etcdRecoverCommand(): Command {
  const command = new Command('recover')
    .description('start etcd again from the data of one member; use only if etcd has permanently lost its quorum')
    .requiredOption('--from <node>', 'the control plane whose data are intact')
    .action(lazySessionAction(async () => (await import('./etcd-restore.ts')).recoverEtcd));
  withYes(command, 'stop the API servers without asking for confirmation');
  withWait(command, { byDefault: 'waits', help: 'return as soon as the request is recorded' });
  return withExamples(withOutput(withCluster(withDryRun(withLostOption(command)))), [
    'cke-client etcd recover --from cp-1 --dry-run',
    'cke-client etcd recover --from cp-1',
  ]);
}

function addEtcdUserCommand(): Command {
  const command = new Command('add')
    .description(
      'create a user that may read and write the keys under a prefix, and print the user’s certificate as JSON',
    )
    .argument('<name>', 'name of the user')
    .requiredOption('--prefix <prefix>', 'prefix of the keys that the user may read and write')
    .option('--role <role>', 'name of the etcd role that grants this access (default: the name of the user)')
    .addOption(
      new Option(
        '--ttl <duration>',
        'how long the certificate is valid (default: as long as the cluster’s own certificates)',
      ).argParser(durationHours),
    )
    .action(lazySessionAction(async () => (await import('../access/etcd-certificate.ts')).addEtcdUser));
  return withExamples(withCluster(command), [
    'umask 077; cke-client etcd user add backup --prefix /backup/ --ttl 720h > backup.json',
    'cke-client etcd user add reader --prefix /backup/ --role backup   # a second user of the same role',
  ]);
}

function etcdRootCertCommand(): Command {
  const command = new Command('root-cert')
    .description("print a certificate for etcd's root user as JSON; it is valid for two hours")
    .action(lazySessionAction(async () => (await import('../access/etcd-certificate.ts')).issueEtcdRootCertificate));
  return withExamples(withCluster(command), [
    'umask 077; cke-client etcd root-cert > root.json',
    'for part in ca cert key; do jq -r .$part root.json > root.$part; done',
    'etcdctl --endpoints "$(jq -r \'.endpoints|join(",")\' root.json)" --cacert root.ca --cert root.cert --key root.key member list',
  ]);
}
