import { playSeeds } from '../simulation/play-seeds.ts';
import type { Figure } from './figures.ts';

const seeds = { from: 1, count: 1000, length: 120, about: 'fleet' as const };

/** How many fault schedules one core simulates per second, as in `npm run simulate`. Includes the JavaScript engine's warm-up. */
export async function simulation(): Promise<Figure[]> {
  const began = process.cpuUsage();
  let violating = 0;
  for await (const { finding } of playSeeds(seeds)) if (finding) violating += 1;
  const { user, system } = process.cpuUsage(began);
  const rate = (seeds.count * 1e6) / (user + system);
  return [
    {
      what: `simulation of ${seeds.count} fault schedules: schedules per CPU second; schedules with a violation`,
      ours: `${Math.round(rate)}; ${violating}`,
      goal: 'no violation',
    },
  ];
}
