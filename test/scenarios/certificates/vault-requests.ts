import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { cluster, lab, run } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';

export interface VaultRequests {
  /** The number of requests for this cluster, including logins. */
  readonly requests: number;
  /** The number of those requests that issue a certificate. */
  readonly issued: number;
}

interface AuditEntry {
  type: string;
  request: { path: string };
}

/** Uses Vault's audit log to count the requests that arrive while `work` runs. */
export async function countVaultRequests(work: () => Promise<void>): Promise<VaultRequests> {
  const file = join(lab.paths.server('vault'), 'audit.log');
  await run('vault', 'audit', 'enable', 'file', `file_path=${file}`);
  try {
    await work();
  } finally {
    await run('vault', 'audit', 'disable', 'file');
  }
  const lines = readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '');
  rmSync(file);
  const paths = lines
    .map((line) => fromJson<AuditEntry>(line))
    .flatMap(({ type, request }) => (type === 'request' ? [request.path] : []));
  const ours = paths.filter((path) => path.startsWith(`cke/${cluster}/`) || path.startsWith('auth/'));
  return { requests: ours.length, issued: ours.filter((path) => path.includes('/issue/')).length };
}
