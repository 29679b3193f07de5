import { Command } from 'commander';
import { version } from '../activities/version.ts';
import { applyCommand } from './usage/apply.ts';
import { approveCommand } from './usage/approve.ts';
import { certificatesCommand } from './usage/certificates.ts';
import { completionCommand } from './usage/completion.ts';
import { contextsCommand } from './usage/contexts.ts';
import { destroyCommand } from './usage/destroy.ts';
import { doctorCommand } from './usage/doctor.ts';
import { etcdCommand } from './usage/etcd.ts';
import { historyCommand } from './usage/history.ts';
import { imagesCommand } from './usage/images.ts';
import { initCommand } from './usage/init.ts';
import { inventoryCommand } from './usage/inventory.ts';
import { kubeconfigCommand } from './usage/kubeconfig.ts';
import { loginCommand } from './usage/login.ts';
import { loginFileCommand } from './usage/login-file.ts';
import { newCommand } from './usage/new.ts';
import { nodesCommand } from './usage/nodes.ts';
import { pauseCommand } from './usage/pause.ts';
import { planCommand } from './usage/plan.ts';
import { reconcileCommand } from './usage/reconcile.ts';
import { rejectCommand } from './usage/reject.ts';
import { rebootCommand } from './usage/reboot.ts';
import { repairCommand } from './usage/repair.ts';
import { replaceCommand } from './usage/replace.ts';
import { resourceCommand } from './usage/resource.ts';
import { resumeCommand } from './usage/resume.ts';
import { secretsCommand } from './usage/secrets.ts';
import { sshCommand } from './usage/ssh.ts';
import { statusCommand } from './usage/status.ts';
import { validateCommand } from './usage/validate.ts';
import { vaultCommand } from './usage/vault.ts';
import { versionsCommand } from './usage/versions.ts';
import { webUiCommand } from './usage/web-ui.ts';
import { whyCommand } from './usage/why.ts';
import { stderr, stdout } from './terminal.ts';
import { withUsageHints } from './usage-hints.ts';
import { withGlobalFlags } from './global-flags.ts';
import { withReadableHelp } from './help.ts';
import { withUnknownSubcommandError, withUnknownHelpTopicError } from './unknown-command.ts';

/** The command tree of cke-client. A command's implementation is loaded only when the command is called. */
export function program(): Command {
  const cke = withReadableHelp(new Command('cke-client'))
    .description('Builds and maintains Kubernetes clusters on your own servers.')
    .version(version, '-V, --version', 'print the version of cke-client')
    .exitOverride()
    // `nodes` and `nodes prepare` both have --output: a flag after a command's name belongs to that command.
    .enablePositionalOptions()
    .configureOutput({ writeOut: (text) => stdout.write(text), writeErr: (text) => stderr.write(text) })
    .showHelpAfterError('(run with --help for usage)')
    .addHelpText('after', firstSteps);
  for (const [heading, group] of Object.entries(commands()))
    for (const command of group) cke.addCommand(command.helpGroup(heading));
  inheritSettings(cke);
  cke.commandsGroup('This program:').helpCommand('help [command]', 'show the help of a command');
  return withUnknownHelpTopicError(withGlobalFlags(cke));
}

function inheritSettings(command: Command): void {
  withUsageHints(command);
  for (const sub of command.commands) {
    inheritSettings(sub.copyInheritedSettings(command));
    // Report mistyped subcommands, except in groups such as `reboot`, where an unknown word may be a node's name.
    if (sub.commands.length > 0 && sub.registeredArguments.length === 0) withUnknownSubcommandError(sub);
  }
}

/** The commands in the order of `--help`, grouped by help heading. */
const commands = (): Record<string, Command[]> => ({
  'Build and change a cluster:': [
    newCommand(),
    initCommand(),
    validateCommand(),
    planCommand(),
    applyCommand(),
    reconcileCommand(),
    rebootCommand(),
    repairCommand(),
    replaceCommand(),
    imagesCommand(),
    inventoryCommand(),
    resourceCommand(),
    destroyCommand(),
  ],
  'Inspect a cluster:': [
    statusCommand(),
    nodesCommand(),
    whyCommand(),
    historyCommand(),
    webUiCommand(),
    doctorCommand(),
    versionsCommand(),
  ],
  'Approve or pause changes:': [approveCommand(), rejectCommand(), pauseCommand(), resumeCommand()],
  'Access and keys:': [
    kubeconfigCommand(),
    certificatesCommand(),
    secretsCommand(),
    sshCommand(),
    etcdCommand(),
    vaultCommand(),
  ],
  'This program:': [loginCommand(), contextsCommand(), loginFileCommand(), completionCommand()],
});

const firstSteps = `
First steps:
  cke-client init NAME
  cke-client new cluster.yaml
  cke-client nodes prepare cluster.yaml
  cke-client apply cluster.yaml
  cke-client status

Exit codes:
  0    done, or nothing to do
  1    the command failed
  2    plan, resource diff: changes are pending
  3    the command ran, but something needs your attention
  4    Temporal stopped answering; the work continues
  130  detached by Ctrl-C; the work continues
`;
