import { readFileSync, rmSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { loadSettings, type Settings } from '../../../activities/manager/settings.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../../activities/vault/client.ts';
import type { FleetSite } from '../../fleet/site.ts';

export interface Reads {
  vault: number;
  etcd: number;
}

/** For `seconds` seconds, counts the requests in Vault's audit log and the reads in the management etcd's metrics. */
export async function countReads(site: FleetSite, seconds: number): Promise<Reads> {
  const { vault, etcd } = loadSettings(site.settings);
  const client = createVaultClient(vaultClientOptionsOf(vault));
  const log = join(site.directory, 'vault-audit.log');
  const audit = { path: 'sys/audit/reads', token: site.vaultToken };
  await client.write({ ...audit, body: { type: 'file', options: { file_path: log } }, shape: z.unknown() });
  const before = await etcdReadCount(etcd);
  await sleep(seconds * 1000);
  const reads = (await etcdReadCount(etcd)) - before;
  await client.remove(audit);
  const entries = readFileSync(log, 'utf8').split('\n');
  rmSync(log);
  return { vault: entries.filter((line) => line.includes('"type":"request"')).length, etcd: reads };
}

async function etcdReadCount({ endpoints, ca_file, cert_file, key_file }: Settings['etcd']): Promise<number> {
  const [ca, cert, key] = [ca_file, cert_file, key_file].map((file) => readFileSync(file));
  const metrics = await new Promise<string>((resolve, reject) => {
    const req = request(`${endpoints[0]}/metrics`, { ca, cert, key, agent: false }, (response) => {
      text(response).then(resolve, reject);
    });
    req.on('error', reject).end();
  });
  return Number(/^etcd_mvcc_range_total (\S+)/m.exec(metrics)?.[1]);
}
