import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from './errors.ts';
import { deleteLink } from './network.ts';
import { removeCgroup } from './node/cgroups.ts';
import { destroyNode } from './node/nodes.ts';
import { stopProcess } from './processes.ts';
import type { Progress } from './progress.ts';
import { serverNames } from './servers/server.ts';
import { readRecord } from './state.ts';
import type { LabPaths } from './state.ts';
import { endWorkers } from './workers.ts';

/**
 * Removes everything that the lab created, whatever state the lab is in. Does nothing if there is no lab. Throws LabError if something
 * cannot be removed.
 */
export async function tearDown(paths: LabPaths, progress: Progress): Promise<void> {
  const lab = readRecord(paths.directory);
  if (lab === undefined) {
    rmSync(paths.directory, { recursive: true, force: true });
    return;
  }
  if (existsSync(join(paths.directory, 'run'))) {
    await progress.phase('stopping the servers and the Temporal workers', async () => {
      await endWorkers(paths, 'kill');
      await Promise.all(
        [...serverNames, 'packages', 'registry', 'time'].map((name) =>
          stopProcess(paths.record(name), { graceMilliseconds: 3000 }),
        ),
      );
    });
  }
  const leftovers = await progress.phase(`removing ${lab.nodes.length} nodes`, async () => {
    const perNode = await Promise.all(lab.nodes.map((node) => destroyNode({ lab, paths, node })));
    await deleteLink(lab.bridge);
    return [...perNode.flat(), ...(await removeCgroup(lab.cgroup))];
  });
  if (leftovers.length > 0) {
    throw new LabError({
      what: 'some parts of the lab could not be removed',
      why: `still in use: ${leftovers.join(', ')}`,
      fix: 'find out which process uses them (fuser, cat cgroup.procs), then run down again',
    });
  }
  rmSync(paths.directory, { recursive: true, force: true });
}
