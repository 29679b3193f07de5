import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { env, execPath } from 'node:process';
import { fileURLToPath } from 'node:url';
import { newSshKey } from '../../activities/access/vault/ssh-keys.ts';
import { addressesOf } from '../../lab/addresses.ts';
import { tryRun } from '../../lab/command.ts';
import { silentProgress } from '../../lab/progress.ts';
import { runningProcess } from '../../lab/processes.ts';
import { ensurePki } from '../../lab/servers/pki.ts';
import { serverNames, serverTools } from '../../lab/servers/server.ts';
import { readVaultKeys } from '../../lab/servers/vault.ts';
import { environment, settingsText } from '../../lab/settings.ts';
import { makeDirectories, pathsOf, repository, type LabRecord } from '../../lab/state.ts';
import { resolveTools } from '../../lab/toolchain.ts';
import { servers } from '../../lab/up.ts';
import { endWorkers, startWorkers } from '../../lab/workers.ts';
import type { FleetAnswer, FleetCommand, WholeFleetOptions } from './whole-fleet.ts';

/** A manager with real Temporal, Vault and etcd, and a fleet of simulated nodes to build a cluster on. */
export interface FleetSite {
  directory: string;
  /** The path of the manager's settings file. */
  settings: string;
  /** The path of the key for logging in to nodes. */
  sshKey: string;
  vaultToken: string;
  /** Runs cke-client. Throws with the end of its output unless the exit code is in `codes` (default: 0). */
  cke: (args: string[], codes?: readonly number[]) => Promise<string>;
  /** Starts Temporal workers until `count` are running. */
  startWorkers: (count: number) => Promise<void>;
  endWorkers: () => Promise<void>;
  /** PIDs of the running Temporal workers. */
  workerPids: () => number[];
  /** PID of Temporal's server. */
  temporalPid: () => number;
  /** PID of the process that simulates the nodes. */
  hollowNodesPid: () => number;
  /** Sends a command to the process that simulates the nodes, and returns its answer. */
  sendOrder: (order: FleetCommand) => Promise<FleetAnswer>;
  close: () => Promise<void>;
}

/** Starts Temporal, Vault, the management etcd and the fleet. Must run in its own network namespace; see `own-network.ts`. */
export async function openFleetSite(options: Omit<WholeFleetOptions, 'disk'>): Promise<FleetSite> {
  const directory = mkdtempSync(join(tmpdir(), 'cke-fleet-'));
  const paths = pathsOf(directory);
  const lab: LabRecord = { name: 'fleet', slot: 0, ...addressesOf({ slot: 0 }), bridge: '', cgroup: '', nodes: [] };
  makeDirectories(paths);
  await ensurePki(lab, paths);
  writeFileSync(paths.settings, settingsText(lab, paths), { mode: 0o600 });
  writeFileSync(paths.sshKey, newSshKey('fleet'), { mode: 0o600 });
  const tools = await resolveTools(serverTools, silentProgress());
  await Promise.all(serverNames.map((name) => servers[name].start({ lab, paths, tools })));

  const script = fileURLToPath(import.meta.resolve('./whole-fleet.ts'));
  const child = fork(script, [JSON.stringify({ ...options, disk: join(directory, 'cp-1') })]);
  await once(child, 'message');
  const vaultToken = readVaultKeys(paths).rootToken;
  const variables = environment({ lab, paths, vaultToken, path: env['PATH'] ?? '' });
  let count = 0;
  return {
    directory,
    settings: paths.settings,
    sshKey: paths.sshKey,
    vaultToken,
    async cke(args, codes = [0]) {
      const argv = [join(repository, 'client', 'main.ts'), ...args];
      const { code, stdout, stderr } = await tryRun(execPath, argv, { env: { ...env, ...variables } });
      if (codes.includes(code)) return stdout;
      throw new Error(`cke-client ${args.join(' ')} ended with ${code}: ${stderr.slice(-2000)}${stdout.slice(-2000)}`);
    },
    async startWorkers(wanted) {
      count = wanted;
      await Promise.all(Array.from({ length: count }, (_, index) => startWorkers(lab, paths, { from: index + 1 })));
    },
    endWorkers: () => endWorkers(paths, 'stop'),
    workerPids: () =>
      Array.from(
        { length: count },
        (_, index) => runningProcess(paths.record(`worker-${index + 1}`))?.pid ?? [],
      ).flat(),
    temporalPid: () => runningProcess(paths.record('temporal'))?.pid ?? 0,
    hollowNodesPid: () => child.pid ?? 0,
    async sendOrder(order) {
      const answered = once(child, 'message');
      child.send(order);
      const [answer] = (await answered) as [FleetAnswer];
      return answer;
    },
    async close() {
      await endWorkers(paths, 'kill');
      child.disconnect();
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
