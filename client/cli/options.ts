import { env } from 'node:process';
import { type Command, InvalidArgumentError, Option } from 'commander';

export const outputFormats = ['table', 'json', 'yaml'] as const;

export type OutputFormat = (typeof outputFormats)[number];

/** Options of every command that talks to the manager. */
export interface ConnectionOptions {
  config?: string;
}

export interface ClusterOptions extends ConnectionOptions {
  cluster?: string;
}

export interface OutputOptions {
  output: OutputFormat;
}

export function withConfig(command: Command): Command {
  return command.addOption(
    new Option(
      '--config <file>',
      'settings file (default: $CKE_CONFIG, else the file saved by cke-client login, else /etc/cke/cke.yaml)',
    ),
  );
}

export function withCluster(command: Command): Command {
  return withConfig(command).addOption(
    new Option('-c, --cluster <name>', 'name of the cluster (default: $CKE_CLUSTER, or the only one)'),
  );
}

export function withOutput(command: Command): Command {
  return command.addOption(
    new Option('-o, --output <format>', 'output format').choices(outputFormats).default('table'),
  );
}

/** Name of the cluster from `--cluster` or `$CKE_CLUSTER`; undefined when neither is set. */
export function namedCluster({ cluster }: ClusterOptions): string | undefined {
  const named = cluster ?? env['CKE_CLUSTER'];
  return named === '' ? undefined : named;
}

export function parsePositiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) throw new InvalidArgumentError('want a whole number of at least 1.');
  return value;
}

/** Converts a `--ttl` value, such as `30m`, `2h`, `1h30m` or `30d`, to hours. */
export function durationHours(text: string): number {
  const [, days = 0, hours = 0, minutes = 0] = /^(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?$/u.exec(text) ?? [];
  const totalHours = Number(days) * 24 + Number(hours) + Number(minutes) / 60;
  if (totalHours <= 0) throw new InvalidArgumentError('want a duration such as 30m, 2h, 1h30m or 30d.');
  return totalHours;
}

/** Converts the lifetime of a kubeconfig to hours, and refuses more than 48 hours. */
export function kubeconfigLifetimeHours(text: string): number {
  const hours = durationHours(text);
  if (hours > 48) throw new InvalidArgumentError('48h at most, so that a stolen kubeconfig expires soon.');
  return hours;
}

export interface WaitOptions {
  wait?: boolean;
}

/**
 * Adds `--wait` and `--no-wait`. `byDefault` says whether the command waits by default. The help shows only the flag that overrides
 * this default. If the command does not wait by default, `-w` is short for `--wait`.
 */
export function withWait(
  command: Command,
  { byDefault, help }: { byDefault: 'waits' | 'returns'; help: string },
): Command {
  const wait = new Option('--wait', help);
  const noWait = new Option('--no-wait', help);
  if (byDefault === 'waits') return command.addOption(wait.default(true).hideHelp()).addOption(noWait);
  const short = new Option('-w').implies({ wait: true }).hideHelp();
  return command.addOption(wait).addOption(noWait.hideHelp()).addOption(short);
}

export interface YesOptions {
  yes?: true;
}

/** Adds `--yes`, which skips the command's confirmation prompt. */
export function withYes(command: Command, help: string): Command {
  return command.option('-y, --yes', help);
}

export interface DryRunOptions {
  dryRun?: true;
}

/** Adds `--dry-run`, for commands that otherwise ask for confirmation before they begin. */
export function withDryRun(command: Command): Command {
  return command.option('--dry-run', 'show what would be done; changes nothing');
}

/** Help text for commands that need more permissions in Vault than the manager has. */
export const vaultTokenNote =
  "The command asks for an operator's Vault token. The token is used only for this command and is not stored.";

/** Adds examples below a command's help. */
export function withExamples(command: Command, examples: string[]): Command {
  return command.addHelpText('after', `\nExamples:\n${examples.map((example) => `  ${example}`).join('\n')}\n`);
}
