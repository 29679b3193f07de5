import process, { env, stdin } from 'node:process';
import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import { CkeError } from '../../cluster/errors.ts';
import { canAsk, stderr } from '../terminal/terminal.ts';

export interface VaultTokenOptions {
  vaultTokenStdin?: true;
}

/** Adds `--vault-token-stdin` to a command that needs more permissions in Vault than the manager has. */
export function withVaultToken(command: Command): Command {
  return command.option(
    '--vault-token-stdin',
    "read the operator's token for Vault from standard input (default: $VAULT_TOKEN, or a prompt)",
  );
}

/**
 * Returns the operator's Vault token. Reads standard input if `--vault-token-stdin` is set, and VAULT_TOKEN otherwise. On a terminal,
 * prompts without echo if the flag is set or the variable is empty.
 * @throws CkeError InvalidRequest when the token is missing, or contains a character that an HTTP header can't carry
 */
export async function vaultToken({ vaultTokenStdin }: VaultTokenOptions): Promise<string> {
  if (vaultTokenStdin && !canAsk())
    return requireValidToken((await text(stdin)).replace(/\r?\n$/, ''), 'standard input');
  if (!vaultTokenStdin && (env['VAULT_TOKEN'] || !canAsk())) {
    const token = vaultTokenFromEnvironment();
    stderr.write(`${tokenInEnvironmentWarning}\n`);
    return token;
  }
  return requireValidToken(await askHidden("Operator's token for Vault (not shown): "), 'your input');
}

const tokenInEnvironmentWarning =
  'using the token in VAULT_TOKEN. If this client runs in a container, Docker keeps this token on disk while the container exists. Unset VAULT_TOKEN to be prompted, or use --vault-token-stdin in scripts.';

/** Returns the operator's token from VAULT_TOKEN. @throws CkeError InvalidRequest when the token is missing or malformed */
export function vaultTokenFromEnvironment(): string {
  return requireValidToken(env['VAULT_TOKEN'] ?? '', 'VAULT_TOKEN');
}

function requireValidToken(token: string, source: 'VAULT_TOKEN' | 'standard input' | 'your input'): string {
  if (/^[\x20-\x7e]+$/.test(token)) return token;
  const emptyText = source === 'VAULT_TOKEN' ? 'VAULT_TOKEN is not set' : `${source} is empty`;
  throw new CkeError({
    code: 'InvalidRequest',
    message: "this command needs an operator's token for Vault",
    got: token === '' ? emptyText : `${source} contains ${describeInvalidCharacter(token)}`,
    want: 'a token that may manage mounts, policies and AppRoles',
    fix: 'repeat the command in a terminal, which asks for the token, or pipe the token into it with --vault-token-stdin',
    remedy: 'never',
  });
}

function describeInvalidCharacter(token: string): string {
  if (token.includes('…')) return 'the documentation’s placeholder … instead of your token';
  return /[\r\n]/.test(token) ? 'a line break' : 'a character that is invalid in a token';
}

/** Reads a line from the terminal without an echo. Ctrl-D is an empty answer. */
async function askHidden(question: string): Promise<string> {
  stderr.write(question);
  const nowhere = new Writable({ write: (_chunk, _encoding, done) => done() });
  const terminal = createInterface({ input: stdin, output: nowhere, terminal: true });
  // While a line is typed, Ctrl-C arrives as a key and not as a signal.
  terminal.once('SIGINT', () => process.kill(process.pid, 'SIGINT'));
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const answer = await Promise.race([closed, terminal.question('').catch(() => '')]);
  terminal.close();
  stderr.write('\n');
  return answer.trim();
}
