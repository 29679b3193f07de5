import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { judge, type Judgement } from './mutation/judge.ts';
import { mutants } from './mutation/mutants.ts';
import { failsWhenMutated } from './mutation/named-test.ts';

/** `npm run simulate:mutants [-- --only I-03] [--lanes CORES]`: removes one guard at a time, and prints which check noticed. */
const { values } = parseArgs({
  options: { only: { type: 'string' }, lanes: { type: 'string', default: String(availableParallelism()) } },
});

const chosen = mutants.filter(({ rule }) => values.only === undefined || rule === values.only);
const rows: (readonly [rule: string, removes: string, caughtBy: string, effort: string])[] = [];
const queue = chosen.entries();
let uncaughtCount = 0;

async function judgeQueuedMutants(): Promise<void> {
  for (const [index, mutant] of queue) {
    const { rule, removes } = mutant;
    const judgement = await judge(mutant);
    if (judgement.kind !== 'caught') uncaughtCount += 1;
    rows[index] = [rule, removes, ...columns(judgement)];
    console.log(`${index + 1}/${chosen.length} ${rows[index].join(' | ')}`);
  }
}

function columns(judgement: Judgement): [caughtBy: string, effort: string] {
  return judgement.kind === 'caught' ? [judgement.by.property, judgement.by.effortOrTest] : ['NOTHING', judgement.kind];
}

/** A test that fails even without a mutation proves nothing about a mutant. */
async function requireTestsPassUnmutated(): Promise<void> {
  const tests = chosen.flatMap(({ search }) => (search.in === 'a test' ? [{ ...search.test, name: '' }] : []));
  const files = new Map(tests.map((test) => [test.file, test]));
  for (const test of files.values())
    if (await failsWhenMutated([], test)) throw new Error(`${test.file} fails with all guards in place`);
  console.log(`${files.size} test files pass with all guards in place`);
}

await requireTestsPassUnmutated();
await Promise.all(Array.from({ length: Number(values.lanes) }, judgeQueuedMutants));
const table = new Table({
  head: ['rule', 'guard removed', 'caught by', 'search effort or test'],
  style: { head: [], border: [] },
});
table.push(...rows.toSorted(([a], [b]) => a.localeCompare(b)).map((row) => [...row]));
console.log(table.toString());
console.log(`${chosen.length - uncaughtCount} of ${chosen.length} mutants are caught`);
if (uncaughtCount > 0) process.exitCode = 1;
