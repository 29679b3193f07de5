import { readFileSync, writeFileSync } from 'node:fs';
import { LabError } from '../errors.ts';
import type { Progress } from '../progress.ts';

/** Kernel limits that all nodes on a machine share. Five nodes use up the usual default of 128 inotify instances. */
const minimumLimits: Readonly<Record<string, number>> = {
  'fs/inotify/max_user_instances': 8192,
  'fs/inotify/max_user_watches': 524_288,
};

/** Raises kernel limits that are too low for several nodes, until the next boot. Throws LabError if a limit cannot be raised. */
export function ensureKernelLimits(progress: Progress): void {
  for (const [name, minimum] of Object.entries(minimumLimits)) {
    const file = `/proc/sys/${name}`;
    const value = Number(readFileSync(file, 'utf8'));
    if (value >= minimum) continue;
    const setting = name.replaceAll('/', '.');
    try {
      writeFileSync(file, String(minimum));
    } catch {
      throw new LabError({
        what: `${setting} is ${value}, which is too low`,
        why: 'every kubelet, kube-proxy and container engine watches files, and all nodes share this limit',
        fix: `as root on the machine that runs the lab: sysctl -w ${setting}=${minimum}`,
      });
    }
    progress.log(`raised ${setting} from ${value} to ${minimum}, until the next boot`);
  }
}
