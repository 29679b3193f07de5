import type { Client } from '@temporalio/client';
import { version, versionOfWorker } from '../../activities/manager/version.ts';
import { workersOf } from './temporal.ts';
import { stderr } from '../terminal/terminal.ts';

/** Longest wait for the workers' versions, in milliseconds. */
const timeoutMilliseconds = 1_000;

/** Prints a warning to standard error when all known workers have a different version than this client. Never fails. */
export async function warnOfWorkerVersion(client: Client): Promise<void> {
  const workers = await client.connection
    .withDeadline(Date.now() + timeoutMilliseconds, () => workersOf(client))
    .catch(() => []);
  const warning = versionWarning(version, workers);
  if (warning !== undefined) stderr.write(`${warning}\n`);
}

/**
 * Returns a warning if no worker has the client's version. One matching worker is enough, because after an upgrade Temporal keeps listing
 * the old workers for some minutes.
 */
export function versionWarning(clientVersion: string, workers: string[]): string | undefined {
  const versions = [...new Set(workers.flatMap((identity) => versionOfWorker(identity) ?? []))];
  if (versions.length === 0 || versions.includes(clientVersion)) return undefined;
  return `warning: this cke-client is version ${clientVersion}, but the manager's worker is version ${versions.join(' and ')}: install the same version of both`;
}
