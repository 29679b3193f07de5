import process from 'node:process';
import { explain } from '../../lab/errors.ts';
import { ensureImageStore } from '../../lab/images/image-store.ts';
import { Progress } from '../../lab/progress.ts';
import { ensureProgramsInstalled, requireRootUser } from '../../lab/requirements.ts';
import { ensureNodeRoot, ensureRootFileSystems } from '../../lab/roots.ts';
import { serverTools } from '../../lab/servers/server.ts';
import { systems } from '../../lab/systems.ts';
import { resolveTools } from '../../lab/toolchain.ts';

/** Puts everything that a lab needs into the cache, without starting a lab. */
async function build(progress: Progress): Promise<void> {
  requireRootUser();
  await ensureProgramsInstalled(progress);
  // The KMS plugin is built here because the integration tests have no time to compile it.
  await resolveTools([...serverTools, 'vault-kubernetes-kms'], progress);
  await ensureImageStore(await ensureRootFileSystems(progress), progress);
  for (const system of systems) await ensureNodeRoot({ system, setup: 'prepared' }, progress);
  await ensureNodeRoot({ system: 'bookworm', setup: 'as-installed' }, progress);
  progress.log('everything that a lab needs is in the cache');
}

try {
  await build(new Progress());
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
