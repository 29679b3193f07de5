import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { seededRandom } from './model/world.ts';
import { judge } from './mutation/judge.ts';
import { mutants } from './mutation/mutants.ts';
import { applyEdit } from './mutation/mutate.ts';

const root = new URL('../../', import.meta.url);

test.each(mutants.map(({ rule, removes, edits }) => [rule, removes, edits] as const))(
  'a mutant of rule %s still finds the code to edit: %s',
  (_rule, _removes, edits) => {
    const texts = new Map(edits.map(({ file }) => [file, readFileSync(new URL(file, root), 'utf8')]));
    for (const edit of edits) texts.set(edit.file, applyEdit(texts.get(edit.file) ?? '', edit));
  },
);

test.each(
  mutants.flatMap(({ search }) => (search.in === 'a test' ? [[search.test.name, search.test.file] as const] : [])),
)('the test "%s", which a mutant names, exists in %s', (name, file) =>
  expect(readFileSync(new URL(file, root), 'utf8')).toContain(name),
);

const ruleIds = (letter: string, count: number) =>
  Array.from({ length: count }, (_, index) => `${letter}-${String(index + 1).padStart(2, '0')}`);

test('every rule on etcd members (I), etcd data (W) and concurrent changes (E) has a mutant', () => {
  const rules = new Set(mutants.map(({ rule }) => rule));
  const all = [...ruleIds('I', 18), ...ruleIds('W', 10), ...ruleIds('E', 7)];
  expect(all.filter((rule) => !rules.has(rule))).toEqual([]);
});

/**
 * The time limit for the test below. That test tries only quick mutants: the mutants of the rules on etcd members (I-…) that are caught by
 * checking all states of small clusters. `npm run simulate:mutants` tries every mutant.
 */
const limitMilliseconds = 50_000;

/** Tests the simulation itself: when a guard is removed, the simulation must report a violated rule. */
test('the simulation catches every mutant in a random sample', async () => {
  const seed = Number(process.env['SIMULATION_SEED'] ?? Math.floor(Math.random() * 1e6));
  const random = seededRandom(seed);
  const quickMutants = mutants.filter(({ search, rule }) => search.in === 'small states' && rule.startsWith('I-'));
  const shuffled = quickMutants
    .map((mutant) => ({ mutant, sortKey: random() }))
    .toSorted((a, b) => a.sortKey - b.sortKey);
  const signal = AbortSignal.timeout(limitMilliseconds);
  for (const { mutant } of shuffled) {
    const judgement = await judge(mutant, signal);
    expect(judgement.kind, `${mutant.rule}: ${mutant.removes}; SIMULATION_SEED=${seed}`).not.toBe('escaped');
    if (signal.aborted) return;
  }
});
