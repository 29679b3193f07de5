import { execFile } from 'node:child_process';
import { statfs } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { availableMemory } from 'node:process';
import { promisify } from 'node:util';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import type { CertificateRequest } from '../../cluster/certificates/certificate.ts';
import { trustedIssuers } from '../../cluster/certificates/trust.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { keyCountDifferences, megabytes, withDrill, type Backup, type Drill } from '../../cluster/backups/backup.ts';
import { subscriptionsOf } from '../../cluster/notifications/notification.ts';
import type { DrillActivities } from '../contracts/operations.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import { openEtcdClient } from '../etcd/client.ts';
import { countKeys } from '../etcd/key-counts.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';
import { pathOnThisMachine } from './snapshot-file.ts';
import { inThrowAwayEtcd, type ServerCertificate } from './throw-away-etcd.ts';

interface DrillDeps {
  store: Pick<Store, 'backups'>;
  credentials: Pick<OwnCredentials, 'etcd'>;
  vault: Pick<Vault, 'issue' | 'authorityBundle'>;
}

interface WithDeclarations {
  declarations: AcceptedDeclarations;
}

/** Creates the activities for restore drills, which test a snapshot by restoring it. A drill never contacts the cluster itself. */
export function drillActivities({ declarations, ...deps }: DrillDeps & WithDeclarations): DrillActivities {
  const { backups } = deps.store;
  return {
    async restoreForTest({ cluster }) {
      const { declaration } = await declarations.get(cluster, 'latest');
      const drill = await drillNewestSnapshot(deps, declaration);
      await backups.change(cluster, (record) => withDrill(record, drill));
      return drill;
    },

    async recordFailedDrill({ cluster, because }) {
      const drill: Drill = { outcome: 'failed', at: new Date().toISOString(), because };
      await backups.change(cluster, (record) => withDrill(record, drill));
      const { declaration } = await declarations.get(cluster, 'latest');
      return subscriptionsOf(declaration);
    },
  };
}

/** Timeout of one etcd call. It is long enough to count the keys under one prefix in a large database. */
const etcdCallTimeoutMs = 60_000;

/** Disk space that etcd needs besides the database: two files of its write-ahead log. */
const walBytes = 256e6;

/**
 * Picks the newest of the snapshots stored on this machine, and restores it into a temporary etcd. Then compares the key counts with
 * the counts that the cluster had when the snapshot was taken.
 * @throws CkeError BackupFailed, or an error from Vault
 */
async function drillNewestSnapshot(deps: DrillDeps, declaration: Declaration): Promise<Drill> {
  const { kept, counted } = await deps.store.backups.get(declaration.name);
  const [newest] = kept.flatMap((backup) => {
    const path = pathOnThisMachine(backup.place);
    return path === undefined ? [] : [{ backup, path }];
  });
  const at = new Date().toISOString();
  if (newest === undefined) return { outcome: 'skipped', at, because: `${hostname()} has no snapshot of this cluster` };
  const { backup, path } = newest;
  const skipReason = (await missingPrograms()) ?? (await resourceShortage(path, backup));
  if (skipReason !== undefined) return { outcome: 'skipped', at, because: skipReason };
  const credentials = await deps.credentials.etcd(declaration);
  const restoredCounts = await inThrowAwayEtcd(
    { path, server: await issueServerCertificate(deps, declaration) },
    (endpoint) => {
      const client = openEtcdClient({ endpoint, credentials, timeoutMs: etcdCallTimeoutMs });
      return countKeys(client, backup.revision).finally(() => client.close());
    },
  );
  const keys = Object.values(restoredCounts).reduce((sum, count) => sum + count, 0);
  const passed = { outcome: 'passed', at, place: backup.place, keys } as const;
  if (counted?.place !== backup.place)
    return { ...passed, uncompared: 'the keys of the cluster were not counted when the snapshot was taken' };
  const differences = keyCountDifferences(counted.keys, restoredCounts);
  if (differences.length > 0) throw keyCountMismatch(backup, differences);
  return passed;
}

async function missingPrograms(): Promise<string | undefined> {
  const programs = { etcd: '--version', etcdutl: 'version' };
  const missing: string[] = [];
  for (const [program, flag] of Object.entries(programs))
    await promisify(execFile)(program, [flag]).catch(() => missing.push(program));
  if (missing.length === 0) return undefined;
  return `${missing.join(' and ')} can't be run on ${hostname()}: install etcd's programs into the PATH of the Temporal worker`;
}

/**
 * Returns a message if disk space or memory is too low for a drill. The drill must leave enough disk space for the next snapshot. The
 * snapshot's size is a safe estimate for memory, because etcd needs only an index of the keys, which is smaller than the database.
 */
async function resourceShortage(path: string, { bytes }: Backup): Promise<string | undefined> {
  const { bavail, bsize } = await statfs(dirname(path));
  const resources = [
    { what: `${dirname(path)} on ${hostname()}`, free: bavail * bsize, needed: 2 * bytes + walBytes },
    { what: `the memory of ${hostname()}`, free: availableMemory(), needed: bytes },
  ];
  const shortage = resources.find(({ free, needed }) => free < needed);
  return (
    shortage && `${shortage.what} has ${megabytes(shortage.free)} free, and a drill needs ${megabytes(shortage.needed)}`
  );
}

/** The address that the drill's etcd listens on. The server certificate is issued for this address, so it can't impersonate a node. */
const serverAddress = '127.0.0.1';

/** Builds the request for the drill's server certificate: like an etcd member's server certificate, but valid for only two hours. */
export function drillCertificateRequest(declaration: Declaration): CertificateRequest {
  const [node] = controlPlanes(declaration);
  if (node === undefined) throw new RangeError('the declaration has no control plane');
  const certificates = { ...declaration.certificates, lifetime_hours: 2, renew_before_hours: 1 };
  return certificateRequest({
    kind: 'etcd-server',
    declaration: { ...declaration, certificates },
    node: { ...node, name: serverAddress, address: serverAddress },
  });
}

async function issueServerCertificate({ vault }: DrillDeps, declaration: Declaration): Promise<ServerCertificate> {
  const { name: cluster, trust } = declaration;
  const request = drillCertificateRequest(declaration);
  const issuers = trustedIssuers(trust, 'etcd-client');
  const ca = await vault.authorityBundle({ cluster, authority: 'etcd-client', ...(issuers && { issuers }) });
  return { ca, ...(await vault.issue({ cluster, request })) };
}

function keyCountMismatch({ place, revision }: Backup, differences: string[]): CkeError {
  const suffix = differences.length > 5 ? ` and ${differences.length - 5} more` : '';
  return new CkeError({
    code: 'BackupFailed',
    message: `the snapshot ${place} has different key counts than the cluster had at revision ${revision}`,
    got: `${differences.slice(0, 5).join(', ')}${suffix}`,
    remedy: 'never',
  });
}
