import { Worker } from 'node:worker_threads';
import type { CaughtMutant, MutantSearch } from './search.ts';
import type { Mutant } from './mutant.ts';
import type { Edit } from './mutate.ts';
import { failsWhenMutated } from './named-test.ts';

export type Judgement = { kind: 'caught'; by: CaughtMutant } | { kind: 'escaped' } | { kind: 'out of time' };

/** Whether a mutant is caught. Throws if the mutant can't be run at all: a failure to run does not count as a catch. */
export async function judge({ edits, search }: Mutant, signal?: AbortSignal): Promise<Judgement> {
  if (search.in !== 'a test') return judgeInSimulation(edits, search, signal);
  const { project, file, name } = search.test;
  const fails = await failsWhenMutated(edits, search.test, signal);
  if (fails) return { kind: 'caught', by: { property: `${project} test`, effortOrTest: `${file}: ${name}` } };
  return { kind: signal?.aborted ? 'out of time' : 'escaped' };
}

function judgeInSimulation(edits: Edit[], search: MutantSearch, signal?: AbortSignal): Promise<Judgement> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL('./lane.ts', import.meta.url), { workerData: { edits, search } });
    const terminate = () => void worker.terminate().then(() => resolve({ kind: 'out of time' }), reject);
    if (signal?.aborted) terminate();
    signal?.addEventListener('abort', terminate, { once: true });
    worker.once('message', (found: CaughtMutant | 'nothing') =>
      resolve(found === 'nothing' ? { kind: 'escaped' } : { kind: 'caught', by: found }),
    );
    worker.once('error', reject);
  });
}
