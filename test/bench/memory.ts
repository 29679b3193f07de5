import { setTimeout as sleep } from 'node:timers/promises';
import type { Figure } from './figures.ts';
import { memoryKilobytesOf } from './process-figures.ts';
import type { BenchLab } from './bench-lab.ts';

const idleMilliseconds = 5_000;

/** Memory use of the idle Temporal worker process. */
export async function memory(site: BenchLab): Promise<Figure[]> {
  await site.waitUntilConverged();
  await sleep(idleMilliseconds);
  const pid = site.workerPid();
  const [resident, privatePart] = [memoryKilobytesOf(pid, 'VmRSS'), memoryKilobytesOf(pid, 'RssAnon')];
  return [
    {
      what: 'idle worker: resident memory (private part)',
      ours: `${inMegabytes(resident)} (${inMegabytes(privatePart)})`,
      cke: '58 MB',
    },
  ];
}

const inMegabytes = (kilobytes: number): string => `${Math.round(kilobytes / 1024)} MB`;
