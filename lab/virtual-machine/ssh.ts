import { join } from 'node:path';
import type { NodeContext } from '../state.ts';

/** The file in which the lab's ssh finds the machine's host key. */
export const knownHostsFile = ({ paths, node }: NodeContext): string => join(paths.node(node.name), 'known_hosts');

/** The socket of the connection that all commands share, because a login takes seconds under emulation. Its path has to be short. */
export const controlSocket = ({ node }: NodeContext): string => `/run/${node.link}.ssh`;

/** Arguments of ssh that log in to the machine, whatever the host's own SSH settings are. */
export function sshArguments(context: NodeContext): string[] {
  const options = {
    BatchMode: 'yes',
    IdentitiesOnly: 'yes',
    IdentityAgent: 'none',
    UserKnownHostsFile: `"${knownHostsFile(context)}"`,
    LogLevel: 'error',
    ConnectTimeout: 60,
    ServerAliveInterval: 20,
    ControlMaster: 'auto',
    ControlPath: controlSocket(context),
    ControlPersist: 300,
  };
  const optionFlags = Object.entries(options).map(([name, value]) => `-o${name}=${value}`);
  return ['-F', 'none', '-i', context.paths.sshKey, ...optionFlags, `cke@${context.node.address}`];
}

/** The command line that runs `argv` as root in the machine. Its exit code is 255 if the machine can't be reached. */
export function sshCommand(context: NodeContext, argv: readonly string[]): [string, ...string[]] {
  const quoted = argv.map((word) => `'${word.replaceAll("'", String.raw`'\''`)}'`);
  return ['ssh', ...sshArguments(context), `sudo -n -- ${quoted.join(' ')}`];
}
