import Table from 'cli-table3';
import { z } from 'zod';
import type { Limit } from './limits.ts';

const labels = z.array(z.string()).nullable();

/** The parts of Ginkgo's JSON report that we read. It lists every test of the program, selected or not. */
const reportSchema = z.array(
  z.object({
    SpecReports: z.array(
      z.object({
        ContainerHierarchyTexts: labels,
        ContainerHierarchyLabels: z.array(labels).nullable(),
        LeafNodeText: z.string(),
        LeafNodeLabels: labels,
        State: z.string(),
      }),
    ),
  }),
);

export interface Selection {
  readonly focus: RegExp;
  readonly skip?: RegExp | undefined;
  readonly limits: readonly Limit[];
}

/** `skipped`: one of the lab's limits. `not run`: the test skipped itself, or the run ended before its turn. */
const outcomes = ['passed', 'failed', 'skipped', 'not run'] as const;

export interface Result {
  readonly name: string;
  readonly sig: string;
  readonly outcome: (typeof outcomes)[number];
}

/** The results of the selected conformance tests in Ginkgo's JSON report. Throws if the text is no such report. */
export function resultsOf(json: string, { focus, skip, limits }: Selection): Result[] {
  const specs = reportSchema.parse(JSON.parse(json)).flatMap(({ SpecReports }) => SpecReports);
  return specs.flatMap((spec): Result[] => {
    const name = [...(spec.ContainerHierarchyTexts ?? []), spec.LeafNodeText].filter((text) => text !== '').join(' ');
    const all = [...(spec.ContainerHierarchyLabels ?? []), spec.LeafNodeLabels].flatMap((some) => some ?? []);
    if (!all.includes('Conformance') || !focus.test(name) || skip?.test(name) === true) return [];
    const sig = all.find((label) => label.startsWith('sig-')) ?? 'no sig';
    if (spec.State !== 'skipped') return [{ name, sig, outcome: spec.State === 'passed' ? 'passed' : 'failed' }];
    return [{ name, sig, outcome: limits.some(({ test }) => name.includes(test)) ? 'skipped' : 'not run' }];
  });
}

/** Whether some test has passed, and every other one has passed or is a limit of the lab. */
export const succeeded = (results: readonly Result[]): boolean =>
  results.some(({ outcome }) => outcome === 'passed') &&
  results.every(({ outcome }) => outcome === 'passed' || outcome === 'skipped');

/** The tests that did not pass, then a table of the counts for each sig. */
export function summary(results: readonly Result[], limits: readonly Limit[]): string {
  const table = new Table({ head: ['', ...outcomes], style: { head: [], border: [], compact: true } });
  const row = (title: string, some: readonly Result[]) =>
    table.push([title, ...outcomes.map((outcome) => some.filter((one) => one.outcome === outcome).length)]);
  for (const [sig, some] of [...Map.groupBy(results, (one) => one.sig)].toSorted(([a], [b]) => a.localeCompare(b)))
    row(sig, some);
  row('all', results);
  const lines = results
    .filter(({ outcome }) => outcome !== 'passed')
    .map(({ name, outcome }) => {
      const limit = limits.find(({ test }) => name.includes(test));
      return `${outcome}: ${name}${limit === undefined ? '' : `: ${limit.why}`}`;
    });
  return [...lines.toSorted(), table.toString()].join('\n');
}
