import { readFileSync } from 'node:fs';

/** The version of this program, e.g. `0.1.0`. The client and the worker have the same version. */
export const { version }: { version: string } = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
);

/** Identity of a worker in Temporal. It contains the version, so that clients can find out which version a worker runs. */
export function workerIdentity({ host, pid }: { host: string; pid: number }): string {
  return `cke-${version}@${host}#${pid}`;
}

/** Version in the identity of a worker; undefined if the identity contains no version. */
export function versionOfWorker(identity: string): string | undefined {
  return /^cke-([^@]+)@/u.exec(identity)?.[1];
}
