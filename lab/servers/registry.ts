import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { withLock } from '../lock.ts';
import { isPortOpen } from '../node/machine.ts';
import { ensureProcess, waitUntil } from '../processes.ts';
import { silentProgress } from '../progress.ts';
import { unpackPackages } from '../requirements.ts';
import { cacheDirectory, freshPartialPath, writeAtomically } from '../state.ts';
import type { LabPaths, LabRecord } from '../state.ts';

/** The hosts for which the lab's registry answers. Nodes find them in /etc/hosts, because tests run their own DNS server. */
export const registryHosts = [
  'registry.k8s.io',
  'ghcr.io',
  'quay.io',
  'registry-1.docker.io',
  'cke.lab',
  'registry.example.com',
];

/** The directory from which the registry serves the images of an image store. */
export const registryStorageOf = (imageStore: string): string => `${imageStore}.registry`;

/** Returns the path of Debian's docker-registry, which is unpacked into the cache if it is missing. */
export async function registryProgram(): Promise<string> {
  const directory = join(cacheDirectory(), 'docker-registry');
  await withLock(`${directory}.lock`, silentProgress(), async () => {
    if (existsSync(directory)) return;
    const partial = freshPartialPath(directory);
    await unpackPackages(partial, ['docker-registry']);
    renameSync(partial, directory);
  });
  return join(directory, 'usr/bin/docker-registry');
}

/** Starts the lab's registry unless it is running. It serves the images of `imageStore`, read-only, on the gateway's port 443. */
export async function ensureRegistry({ gateway }: LabRecord, paths: LabPaths, imageStore: string): Promise<void> {
  const configuration = {
    version: 0.1,
    log: { level: 'warn' },
    storage: {
      filesystem: { rootdirectory: registryStorageOf(imageStore) },
      maintenance: { readonly: { enabled: true }, uploadpurging: { enabled: false } },
    },
    http: { addr: `${gateway}:443`, tls: { certificate: paths.pki('registry.crt'), key: paths.pki('registry.key') } },
  };
  const file = join(paths.directory, 'registry.json');
  writeAtomically(file, JSON.stringify(configuration));
  const process = { record: paths.record('registry'), log: paths.log('registry') };
  // The environment is empty because variables named REGISTRY_… override the configuration.
  await ensureProcess([await registryProgram(), 'serve', file], { ...process, env: {} });
  await waitUntil('the image registry', async () => (await isPortOpen(gateway, 443)) || undefined, process);
}
