import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { execPath } from 'node:process';
import { fleetSubnet } from './declare-fleet.ts';

/**
 * Runs a script in its own network namespace, where every fleet address is local and nothing else is reachable. Processes that the script
 * leaves running are killed when it exits. Needs root. Resolves with the script's exit code.
 */
export async function inOwnNetwork(script: string, args: readonly string[]): Promise<number> {
  const prepare = `ip link set lo up && ip route add local ${fleetSubnet} dev lo && exec "$@"`;
  const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // If this process dies for any reason, the processes in the namespaces are killed too.
  const argv = ['--pdeathsig', 'KILL', 'unshare', ...namespaces, 'sh', '-c', prepare, 'sh', execPath, script, ...args];
  const child = spawn('setpriv', argv, { stdio: 'inherit' });
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? 1;
}
