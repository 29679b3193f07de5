import { execPath } from 'node:process';
import { join } from 'node:path';
import { ensureProcess } from '../processes.ts';
import { machineKindOf } from '../state.ts';
import type { LabPaths, LabRecord } from '../state.ts';

/** The port of the Debian package proxy. The proxy listens on the lab's gateway address. */
export const packagePort = 3142;

/** Starts the Debian package proxy if the lab has an `as-installed` (unprepared) node or a virtual machine. Only they install packages. */
export async function ensurePackageProxy(lab: LabRecord, paths: LabPaths): Promise<void> {
  if (lab.nodes.every((node) => !node.machine && machineKindOf(node).setup === 'prepared')) return;
  const argv = [execPath, join(import.meta.dirname, 'packages-server.ts'), lab.gateway, String(packagePort)];
  await ensureProcess(argv, { record: paths.record('packages'), log: paths.log('packages'), env: process.env });
}
