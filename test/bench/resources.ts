import { join } from 'node:path';
import { stringify } from 'yaml';
import { LabError } from '../../lab/errors.ts';
import { writeAtomically } from '../../lab/state.ts';
import { manyObjects } from '../scenarios/resources/manifests.ts';
import { secondsText, p50AndP95Text, roundedText, type Figure } from './figures.ts';
import type { BenchLab } from './bench-lab.ts';

/** Measures how long it takes to apply user-defined objects, and to reconcile them when unchanged. The objects stay in the cluster. */
export async function resources(site: BenchLab, rounds: number): Promise<Figure[]> {
  await site.waitUntilConverged();
  const objects = manyObjects();
  const file = join(site.lab.paths.directory, 'resources.yaml');
  writeAtomically(file, objects.map((object) => stringify(object)).join('---\n'));
  const began = performance.now();
  const argv = ['resource', 'set', file, '--wait', '--cluster', site.cluster];
  const { code, stderr } = await site.lab.run('cke-client', argv);
  const applyMs = performance.now() - began;
  if (code !== 0) throw new LabError({ what: 'the objects were not applied', why: stderr, fix: argv.join(' ') });
  for (let warmUp = 0; warmUp < 3; warmUp++) await site.reconcile();
  const durations: number[] = [];
  for (let round = 0; round < rounds; round++) durations.push(await site.reconcile());
  return [
    {
      what: `${objects.length} user-defined objects, from the file into the cluster`,
      ours: secondsText(applyMs),
      goal: '< 10 s',
    },
    {
      what: '… a reconcile that finds them unchanged, p50 / p95',
      ours: p50AndP95Text(durations, (milliseconds) => roundedText(milliseconds, 'ms')),
      goal: '< 1 s',
    },
  ];
}
