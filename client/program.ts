import { Command } from 'commander';
import { version } from '../activities/manager/version.ts';
import { sshCommand, loginFileCommand, kubeconfigCommand, contextsCommand, loginCommand } from './access/usage.ts';
import { planCommand, applyCommand } from './apply/usage.ts';
import { rejectCommand, approveCommand } from './approvals/usage.ts';
import { etcdCommand } from './backups/usage.ts';
import { certificatesCommand } from './certificates/usage.ts';
import { withGlobalFlags } from './cli/global-flags.ts';
import { withReadableHelp } from './cli/help.ts';
import { withUnknownSubcommandError, withUnknownHelpTopicError } from './cli/unknown-command.ts';
import { withUsageHints } from './cli/usage-hints.ts';
import { completionCommand } from './completion/usage.ts';
import { newCommand, validateCommand } from './declaration/usage.ts';
import { secretsCommand } from './encryption/usage.ts';
import { inventoryCommand } from './inventory/usage.ts';
import { repairCommand, rebootCommand } from './maintenance/usage.ts';
import { doctorCommand, initCommand, vaultCommand, webUiCommand } from './manager/usage.ts';
import { replaceCommand, destroyCommand, nodesCommand } from './nodes/usage.ts';
import {
  statusCommand,
  resumeCommand,
  pauseCommand,
  historyCommand,
  reconcileCommand,
  whyCommand,
} from './reconcile/usage.ts';
import { resourceCommand } from './resources/usage.ts';
import { stderr, stdout } from './terminal/terminal.ts';
import { imagesCommand, versionsCommand } from './upgrades/usage.ts';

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
