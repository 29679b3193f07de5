import type { CkeError } from '../../cluster/errors.ts';
import { dockerDenied, dockerFailed, dockerMissing, dockerForwardingOff } from './node-errors.ts';
import type { NodeTarget } from './target.ts';

export const dockerSocketPath = '/var/run/docker.sock';

/**
 * Finds out why sshd refused a channel to the Docker socket. sshd's refusal looks the same whether Docker is missing, the user lacks
 * permission, or forwarding is disabled. The command works in any login shell. It prints `missing`, `idle` (nothing listens), `denied` or
 * `usable`, and then the user's groups.
 */
export const diagnosticCommand = `sh -c 'if [ ! -S ${dockerSocketPath} ]; then echo missing; elif [ ! -r ${dockerSocketPath} ] || [ ! -w ${dockerSocketPath} ]; then echo denied; elif ! grep -q " 00010000 .*/run/docker.sock" /proc/net/unix; then echo idle; else echo usable; fi; id -nG'`;

/**
 * Turns the output of the diagnostic command into an error. `refusal` is the SSH library's error message for the refused channel; it is
 * quoted if the output is not recognized.
 */
export function diagnose(target: NodeTarget, output: string, refusal: string): CkeError {
  const [verdict = '', groups = ''] = output.trim().split('\n');
  switch (verdict.trim()) {
    case 'missing':
      return dockerMissing(target, `${dockerSocketPath} does not exist`);
    case 'idle':
      return dockerMissing(target, `${dockerSocketPath} exists, but nothing listens on it`);
    case 'denied':
      return dockerDenied(
        target,
        `permission denied on ${dockerSocketPath}; groups of ${target.user}: ${groups.trim()}`,
      );
    case 'usable':
      return dockerForwardingOff(target);
    default:
      return dockerFailed(target, 'be reached through SSH', `${refusal}; the diagnostic command could not be run`);
  }
}
