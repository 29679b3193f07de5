import { shellWord } from '../../../cluster/nodes/needs/unmet-requirement.ts';
import { createConnection } from './connection.ts';
import { awaitWithTimeout } from '../deadlines.ts';
import { asError, openTcp } from './dial.ts';
import { sshLogin, type SshLoginOptions } from './login.ts';
import { nodeError, unreachable } from '../node-errors.ts';
import { bastionTarget } from '../target.ts';

/** A root shell on a server. Only `cke-client nodes prepare` needs one. */
export interface RootShell {
  /** Runs one command line as root, without input. Throws CkeError NodeUnreachable when the connection breaks. */
  run(command: string): Promise<ShellResult>;
  close(): void;
}

export interface ShellResult {
  exitCode: number;
  /** Standard output and standard error, interleaved. */
  output: string;
}

/** Time limit for one command. It is long because package managers download packages, and wait for one another. */
const commandTimeoutMilliseconds = 20 * 60_000;

/** Gives commands the same environment for every user and distribution: system programs are in PATH, and nothing prompts for input. */
const environment = `export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C DEBIAN_FRONTEND=noninteractive
exec 2>&1 </dev/null
`;

/**
 * Logs in as root, or as a user who can run sudo without a password.
 * @throws CkeError when the login fails; PreflightFailed when the user cannot become root
 */
export async function openRootShell(options: SshLoginOptions): Promise<RootShell> {
  const { target, deadlines } = options;
  const bastion = target.bastion && createConnection({ ...options, target: bastionTarget(target, target.bastion) });
  const { client } = await sshLogin(options, () =>
    bastion ? bastion.openPort(target.address, target.port) : openTcp(target, deadlines),
  ).catch((error: unknown) => {
    bastion?.close();
    throw error;
  });
  const broken = new Promise<never>((_resolve, reject) => {
    client.on('error', reject).on('close', () => reject(new Error('the connection broke')));
  });
  // Avoid an unhandled rejection. If the connection breaks during a command, `run` reports the error.
  broken.catch(() => undefined);
  const sudoPrefix = target.user === 'root' ? '' : 'sudo -n ';
  const shell: RootShell = {
    async run(command) {
      const line = `${sudoPrefix}sh -c ${shellWord(environment + command)}`;
      const result = new Promise<ShellResult>((resolve, reject) => {
        client.exec(line, (error, channel) => {
          if (error) return reject(error);
          const chunks: Buffer[] = [];
          let exitCode = -1;
          channel.on('data', (chunk: Buffer) => chunks.push(chunk));
          channel.stderr.on('data', (chunk: Buffer) => chunks.push(chunk));
          channel.on('exit', (code: number | null) => (exitCode = code ?? -1));
          channel.on('close', () => resolve({ exitCode, output: Buffer.concat(chunks).toString() }));
        });
      });
      return awaitWithTimeout(commandTimeoutMilliseconds, Promise.race([result, broken])).catch((error: unknown) => {
        throw unreachable(target, asError(error).message);
      });
    },
    close() {
      client.end();
      bastion?.close();
    },
  };
  const { exitCode, output } = await shell.run('true');
  if (exitCode === 0) return shell;
  shell.close();
  const isSudoMissing = exitCode === 127;
  throw nodeError(target, {
    code: 'PreflightFailed',
    sentence: `user ${target.user} cannot become root`,
    got: output,
    want: 'sudo without a password, or user root',
    fix: `as root on ${target.name}: ${isSudoMissing ? 'install the package sudo, then: ' : ''}echo '${target.user} ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/cke`,
    remedy: 'never',
  });
}
